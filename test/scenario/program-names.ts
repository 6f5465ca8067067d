import { programs } from "../../src/scenario/programs.ts";
import { nameable } from "../../src/scenario/schema/scenario-schema.ts";

/** The values that a scenario can give to `program`. Controllers are implicit. */
export const PROGRAM_NAMES = nameable(programs).map(([name]) => name);
