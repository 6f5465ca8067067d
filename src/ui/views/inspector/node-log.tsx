import type { ReactNode } from "react";
import type { NodeFrame } from "../../../session/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { termColor } from "../../shared/components/term-color.ts";
import { useRun } from "../../run/state/run-store.ts";
import { goToEntry } from "./entry-trail.ts";

/** Number of cells per row, for short and long labels respectively. */
const SHORT_CELLS = 9;
const LONG_CELLS = 6;
/** Number of characters that fit in a narrow cell. */
const SHORT_TEXT = 3;

type Cell = NonNullable<NodeFrame["log"]>[number];

/** Shows the newest entries of a node's log. Each links to the event at which the node appended it. */
export function NodeLog({ node, log }: { readonly node: number; readonly log: readonly Cell[] }): ReactNode {
  const termLabel = useRun((state) => state.info?.nodes[node]?.termLabel) ?? "term";
  const open = log.filter((cell) => !cell.committed).length;
  const newest = log.slice(-SHORT_CELLS);
  const isLong = newest.some(({ index, label }) => Math.max(`${index}`.length, label.length) > SHORT_TEXT);
  return (
    <>
      <h3>
        <span>Log: {termLabel} of each entry</span>
        <span>{open === 0 ? "all committed" : `${formatInteger(open)} not committed`}</span>
      </h3>
      <ol className={isLong ? "log long" : "log"}>
        {newest.slice(isLong ? -LONG_CELLS : 0).map((cell) => (
          <li key={cell.index} className={cell.committed ? "" : "open"}>
            <button
              type="button"
              title={`${cell.label}: when was it appended?`}
              onClick={() => void goToEntry({ node, index: cell.index, term: cell.term }, "held")}
            >
              <span className="visually-hidden">Entry </span>
              <span className="log-index">{cell.index}</span>
              <span className="visually-hidden">, {termLabel} </span>
              <b style={styleOf(cell)}>{cell.term}</b>
              <span className="visually-hidden">: </span>
              <span>{cell.label}</span>
              <span className="visually-hidden">, {cell.committed ? "committed" : "not committed"}</span>
            </button>
          </li>
        ))}
      </ol>
    </>
  );
}

function styleOf({ term, committed }: Cell): Readonly<Record<string, string>> {
  const { fill, text } = termColor(term);
  return committed
    ? { background: fill, color: text }
    : { borderColor: `color-mix(in srgb, ${fill} 55%, var(--ink))` };
}
