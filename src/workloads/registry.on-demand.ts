import { keyValue } from "./key-value.ts";
import type * as whole from "./registry.ts";

/**
 * The web app's replacement for `registry.ts`. It starts with only the `key-value` workload and loads the full registry
 * when a scenario needs another kind.
 */
export let workloads: typeof whole.workloads = [keyValue];

let isLoaded = false;

export const loadWorkloads: typeof whole.loadWorkloads = async () => {
  if (isLoaded) return false;
  ({ workloads } = await import("./registry.ts"));
  isLoaded = true;
  return true;
};
