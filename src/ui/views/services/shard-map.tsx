import type { ReactNode } from "react";
import { useRun } from "../../run/state/run-store.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { StaleNote } from "../common/stale-frame.tsx";
import "./shard-map.css";

const MAX_SHARDS = 16;

interface Props {
  /** The node of the router. */
  readonly node: number;
  readonly rowHeight?: number;
}

/** Draws a row for each shard of a router and a dot for each sampled key, with lines for its past and pending moves. */
export function ShardMap({ node, rowHeight = 22 }: Props): ReactNode {
  const all = useRun((state) => state.frame?.nodes[node]?.shards);
  if (all === undefined) return null;
  const shards = all.slice(0, MAX_SHARDS);
  const keys = all.flatMap((shard, row) => shard.keys.map((key) => ({ ...key, row })));
  const moving = keys.filter(({ target }) => target !== undefined).length;
  const moved = keys.filter(({ isCopied }) => isCopied).length;
  const reassigned = keys.filter(({ origin, isCopied }) => origin !== undefined && !isCopied).length;
  const height = shards.length * rowHeight;
  const yOf = (row: number): number => (row + 0.5) * rowHeight;
  return (
    <>
      <h3>
        <span>Keys by shard</span>
        <span>requests</span>
      </h3>
      <StaleNote />
      <div className="shard-map" style={{ lineHeight: `${rowHeight}px` }}>
        <div>
          {shards.map(({ name }) => (
            <div key={name}>{name}</div>
          ))}
        </div>
        <svg
          width="100%"
          height={height}
          role="img"
          aria-label={shards.map((shard) => `${shard.name}: ${shard.keys.length} keys`).join(", ")}
        >
          {shards.map(({ name }, row) => (
            <line key={name} x2="100%" y1={yOf(row)} y2={yOf(row)} />
          ))}
          {keys.map(({ key, rank, row, target, origin, isCopied }) => {
            const x = `${(100 * (rank + 0.5)) / keys.length}%`;
            return (
              <g key={key}>
                <title>{key}</title>
                {target !== undefined && (
                  <g className="shard-move">
                    <line x1={x} x2={x} y1={yOf(row)} y2={yOf(target)} />
                    <circle cx={x} cy={yOf(target)} r={2.5} />
                  </g>
                )}
                <g className={isCopied ? "shard-moved" : "shard-key"}>
                  {origin !== undefined && <line x1={x} x2={x} y1={yOf(origin)} y2={yOf(row)} />}
                  <circle cx={x} cy={yOf(row)} r={3} />
                </g>
              </g>
            );
          })}
        </svg>
        <div>
          {shards.map(({ name, requests }) => (
            <div key={name}>{formatInteger(requests)}</div>
          ))}
        </div>
      </div>
      <p className="second">
        The first {keys.length} keys seen, in the order of the ranges or of their hashes.
        {moved > 0 && ` ${moved} of them moved along a blue line.`}
        {reassigned > 0 && ` ${reassigned} changed shard along a gray line, with no data to move.`}
        {moving > 0 && ` ${moving} will move to a hollow dot.`}
        {all.length > MAX_SHARDS && ` ${formatInteger(all.length - MAX_SHARDS)} more shards are not shown.`}
      </p>
    </>
  );
}
