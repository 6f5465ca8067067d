import type { ReactNode } from "react";
import type { CallGroup } from "../../../session/index.ts";
import { useRun } from "../../run/state/run-store.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { StaleNote } from "../common/stale-frame.tsx";

const MAX_SHARDS = 16;
const ROW_HEIGHT = 22;

const yOf = (row: number): number => (row + 0.5) * ROW_HEIGHT;

/** Draws a row for each shard of a router and a dot for each sampled key, with a line to the shard that it moves to. */
export function ShardMap({ group: { nodes } }: { readonly group: CallGroup }): ReactNode {
  const all = useRun((state) => state.frame?.nodes[nodes[0]!]?.shards);
  if (all === undefined) return null;
  const shards = all.slice(0, MAX_SHARDS);
  const keys = all.flatMap((shard, row) => shard.keys.map((key) => ({ ...key, row })));
  const moving = keys.filter(({ target }) => target !== undefined).length;
  const height = shards.length * ROW_HEIGHT;
  return (
    <>
      <h3>
        <span>Keys by shard</span>
        <span>requests</span>
      </h3>
      <StaleNote />
      <div className="shard-map" style={{ lineHeight: `${ROW_HEIGHT}px` }}>
        <div>
          {shards.map(({ name }) => (
            <div key={name}>{name}</div>
          ))}
        </div>
        <svg
          width="100%"
          height={height}
          // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role -- An inline drawing cannot be an `img` element.
          role="img"
          aria-label={shards.map((shard) => `${shard.name}: ${shard.keys.length} keys`).join(", ")}
        >
          {shards.map(({ name }, row) => (
            <line key={name} x2="100%" y1={yOf(row)} y2={yOf(row)} />
          ))}
          {keys.map(({ key, rank, row, target }) => {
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
                <circle cx={x} cy={yOf(row)} r={3} />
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
        {moving > 0 && ` ${moving} of them will move to a hollow dot.`}
        {all.length > MAX_SHARDS && ` ${formatInteger(all.length - MAX_SHARDS)} more shards are not shown.`}
      </p>
    </>
  );
}
