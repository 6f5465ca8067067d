import type { Invariant } from "../../../runtime/index.ts";
import { durability } from "./durability.ts";
import { logMatching } from "./log-matching.ts";
import { updatePropagation } from "./update-propagation.ts";

/**
 * The paper's Update Propagation Invariant (§3), the log matching that it relies on, and the durability that it gives
 * clients.
 */
export const invariants: readonly Invariant[] = [updatePropagation, logMatching, durability];
