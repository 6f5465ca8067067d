import type { Invariant } from "../../../runtime/index.ts";
import type { TransactionalState } from "../state.ts";

/** The timestamp of the latest commit observed. */
interface Ghost {
  timestamp: number;
}

export const commitDurability: Invariant<TransactionalState, Ghost> = {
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
