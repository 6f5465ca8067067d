import { keyValue } from "./key-value.ts";
import type * as whole from "./registry.ts";

/** See `registry.ts`. The web app's engine loads that module when a scenario needs a kind other than `key-value`. */
export let workloads: typeof whole.workloads = [keyValue];

let isWhole = false;

export const loadWorkloads: typeof whole.loadWorkloads = async () => {
  if (isWhole) return false;
  ({ workloads } = await import("./registry.ts"));
  isWhole = true;
  return true;
};
