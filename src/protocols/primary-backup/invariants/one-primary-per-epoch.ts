import type { Invariant } from "../../../runtime/index.ts";
import type { PrimaryBackupState } from "../state.ts";

interface Ghost {
  /** The primary of each epoch. */
  readonly primaries: Map<number, number>;
}

export const onePrimaryPerEpoch: Invariant<PrimaryBackupState, Ghost> = {
  name: "one-primary-per-epoch",
  description: "No two replicas ever lead the same epoch.",
  source: "Liskov & Cowling 2012, §4.2",
  ghost: () => ({ primaries: new Map() }),
  check({ primaries }, { role, epoch }, node, names) {
    if (role !== "primary") return undefined;
    const other = primaries.get(epoch);
    if (other === undefined) primaries.set(epoch, node);
    return other === undefined || other === node
      ? undefined
      : `${names(other)} and ${names(node)} both lead epoch ${epoch}`;
  },
};
