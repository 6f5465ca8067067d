import type { ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import type { CallGroup } from "./data/call-graph.ts";
import { PartsBar } from "./parts-bar.tsx";
import type { RunLoad } from "./data/run-load.ts";
import { answerShares, insideShares } from "./data/time-shares.ts";

interface Props {
  readonly load: RunLoad;
  readonly group: CallGroup;
  readonly row: number;
}

/** Shows a breakdown of mean latency. If no request succeeds, shows a breakdown of the time in the service instead. */
export function TimeSharesBar({ load, group, row }: Props): ReactNode {
  const answer = answerShares(load, group, row);
  const shares = answer.length > 0 || group.kind === "clients" ? answer : insideShares(load, group, row);
  if (shares.length === 0) return null;
  const whole = shares.reduce((sum, { us }) => sum + us, 0);
  return (
    <>
      <h3>
        <span>{shares === answer ? "Where the time to an answer goes" : "Where the time inside goes"}</span>
        <span>{formatTime(whole)}</span>
      </h3>
      <PartsBar parts={shares.map(({ name, us }) => ({ name, size: us, text: formatTime(us) }))} />
    </>
  );
}
