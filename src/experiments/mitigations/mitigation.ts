import type { SweepSet } from "../sweep/sweep.ts";

/** A change to a scenario's settings that might help its system withstand a fault or an overload. */
export interface Mitigation {
  /** Such as "Retry budget". It is unique among the mitigations of a scenario. */
  readonly name: string;
  /** The change in words, such as "Queue timeout 500 ms at frontend". */
  readonly change: string;
  /** The overrides that apply the mitigation, as for `--set`. */
  readonly set: SweepSet;
}

/** A standard mitigation that is not tried. */
export interface SkippedMitigation {
  readonly name: string;
  /** Such as "already in place". */
  readonly reason: string;
}
