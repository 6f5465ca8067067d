import type { Measure } from "../../cluster/index.ts";

/** The measures of a store in which every replica applies every update. */
export const replicaMeasures: Readonly<Record<string, Measure>> = {
  position: { kind: "level", says: "next update to apply", role: "position" },
};
