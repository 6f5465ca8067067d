import type { Invariant } from "../../runtime/index.ts";
import type { TransactionalOptions, TransactionalState } from "./state.ts";
import { PersistentMap } from "../../base/index.ts";

/** The timestamp of the latest commit observed. */
interface DurabilityGhost {
  timestamp: number;
}

export const commitDurability: Invariant<TransactionalState, DurabilityGhost> = {
  name: "durability",
  description:
    "Commit timestamps only increase, even across crashes: no commit is lost or ordered before an older one.",
  source:
    "Gray & Reuter, Transaction Processing, 1993, §1.2 (durability); Adya, MIT 1999, §4.1 (version order)",
  ghost: () => ({ timestamp: 0 }),
  check(ghost, { clock, isPrimary }) {
    if (!isPrimary) return undefined;
    if (clock < ghost.timestamp)
      return `the newest commit is ${clock}, but commit ${ghost.timestamp} existed earlier`;
    ghost.timestamp = clock;
    return undefined;
  },
};

interface FirstCommitterWinsGhost {
  /** The timestamp of the latest commit checked. */
  seen: number;
  /** The timestamp of each key's newest version. */
  readonly written: PersistentMap<string, number>;
}

export const firstCommitterWins: Invariant<
  TransactionalState,
  FirstCommitterWinsGhost,
  TransactionalOptions
> = {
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
