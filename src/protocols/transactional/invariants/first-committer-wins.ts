import { PersistentMap } from "../../../base/index.ts";
import type { Invariant } from "../../../runtime/index.ts";
import type { TransactionalOptions } from "../options.ts";
import type { TransactionalState } from "../state.ts";

interface Ghost {
  /** The timestamp of the latest commit checked. */
  seen: number;
  /** The timestamp of each key's newest version. */
  readonly written: PersistentMap<string, number>;
}

export const firstCommitterWins: Invariant<TransactionalState, Ghost, TransactionalOptions> = {
  name: "first-committer-wins",
  description:
    "Under snapshot isolation, of two transactions that overlap in time and write the same key only one commits.",
  source: "Berenson et al., SIGMOD 1995, §4.2",
  inapplicableReason: ({ isolation }) =>
    isolation === "snapshot-isolation" ? undefined : `the isolation is ${isolation}, not snapshot-isolation`,
  ghost: () => ({ seen: 0, written: new PersistentMap() }),
  check(ghost, { newest }) {
    if (newest === undefined || newest.timestamp === ghost.seen) return undefined;
    const { timestamp, snapshot, keys } = newest;
    ghost.seen = timestamp;
    const lost = keys.find((key) => (ghost.written.get(key) ?? 0) > snapshot);
    for (const key of keys) ghost.written.set(key, timestamp);
    return lost === undefined
      ? undefined
      : `commit ${timestamp} began at ${snapshot} and writes ${lost}, which a concurrent transaction also wrote`;
  },
};
