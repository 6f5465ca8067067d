import { useEffect, useState, type ReactNode } from "react";
import { formatSeconds } from "../../shared/format/time.ts";
import { seek } from "../../run/state/player.ts";
import { useRun } from "../../run/state/run-store.ts";
import { isSaved, useDraft } from "./draft.ts";
import { explanationAt } from "./hover-help.ts";
import { entryOnLine } from "./yaml-location.ts";

const LOOKUP_DELAY_MS = 120;

/** Shows the schema description of the text at the cursor. For a fault, also shows a button that seeks to its time. */
export function AtCursor({ cursor }: { readonly cursor: number }): ReactNode {
  const [at, setAt] = useState<{ readonly words: string; readonly fault: number } | undefined>(undefined);
  useEffect(() => {
    const timer = setTimeout(() => setAt(describeCursor(useDraft.getState().text, cursor)), LOOKUP_DELAY_MS);
    return () => clearTimeout(timer);
  }, [cursor]);
  const atUs = useRun(
    ({ info }) => info?.faults.find(({ entry }) => entry !== undefined && entry === at?.fault)?.atUs,
  );
  const saved = useDraft(isSaved);
  if (at === undefined) return null;
  return (
    <p className="editor-at">
      <span>{at.words}</span>
      {saved && atUs !== undefined && (
        <button type="button" className="textual" onClick={() => seek(atUs)}>
          Go to {formatSeconds(atUs)} s
        </button>
      )}
    </p>
  );
}

function describeCursor(text: string, cursor: number): { words: string; fault: number } {
  const found = explanationAt(text, cursor);
  return {
    words: found === undefined ? "" : `${found.path}: ${found.says || found.kind}`,
    fault: entryOnLine(text, cursor, "faults"),
  };
}
