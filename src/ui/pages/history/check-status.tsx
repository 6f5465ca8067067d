import { useEffect, useState, type ReactNode } from "react";
import type { LinkedHistory } from "./history-link.ts";
import type { HistoryCheckState } from "./use-history-check.ts";

interface Props {
  readonly phase: HistoryCheckState["phase"];
  readonly asked: LinkedHistory;
  readonly cancel: () => void;
  readonly again: () => void;
}

/** Shows the elapsed time with a button to cancel or retry. Renders nothing once the check is done. */
export function CheckStatus({ phase, asked, cancel, again }: Props): ReactNode {
  if (phase === "done") return null;
  if (phase === "judging")
    return <CheckProgress key={JSON.stringify(asked.question)} asked={asked} cancel={cancel} />;
  return (
    <p className="judging-status" role={phase === "failed" ? "alert" : undefined}>
      {phase === "cancelled"
        ? "Cancelled."
        : "This browser could not check the history, most likely because it ran out of memory. Use the command line: lightcone check FILE."}{" "}
      <button type="button" className="textual" onClick={again}>
        Check again
      </button>
    </p>
  );
}

function CheckProgress({ asked, cancel }: Pick<Props, "asked" | "cancel">): ReactNode {
  const [seconds, setSeconds] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setSeconds((before) => before + 1), 1_000);
    return () => clearInterval(timer);
  }, []);
  const megabytes = asked.source.content.size / 1e6;
  // Show no progress during the first second.
  if (seconds === 0) return <p className="judging-status" />;
  return (
    <p className="judging-status">
      <progress aria-label="Checking" /> Checking{megabytes >= 1 && ` ${Math.round(megabytes)} MB`} for{" "}
      {seconds} s{" "}
      <button type="button" className="textual" onClick={cancel}>
        Cancel
      </button>
    </p>
  );
}
