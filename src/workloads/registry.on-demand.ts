import { keyValue } from "./key-value.ts";
import type * as whole from "./registry.ts";

/** See `registry.ts`. The web app's engine loads that module when a scenario needs a kind other than `key-value`. */
export let workloads: typeof whole.workloads = [keyValue];

let isLoaded = false;

export const loadWorkloads: typeof whole.loadWorkloads = async () => {
  if (isLoaded) return false;
  ({ workloads } = await import("./registry.ts"));
  isLoaded = true;
  return true;
};
