import type { Invariant } from "../../../runtime/index.ts";
import { durability } from "./durability.ts";
import { logMatching } from "./log-matching.ts";
import { onePrimaryPerEpoch } from "./one-primary-per-epoch.ts";

/** The guarantees of fencing and majority acknowledgment, plus log matching, which holds in every mode. */
export const invariants: readonly Invariant[] = [onePrimaryPerEpoch, logMatching, durability];
