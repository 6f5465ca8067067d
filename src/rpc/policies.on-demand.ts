import * as z from "zod";
import type * as whole from "./policies.ts";

let policies: typeof whole | undefined;

/** See `policies.ts`. The web app's engine loads that module when a scenario has a policy. */
export let guarded: typeof whole.guarded;

export const callPolicy = z
  .unknown()
  .transform((input, context) => {
    const parsed = policies?.callPolicy.safeParse(input);
    if (parsed?.success === true) return parsed.data;
    // The placeholder issue is never displayed, because it occurs only before `loadPolicies` has run.
    context.issues.push(...((parsed?.error.issues ?? [{ code: "custom", path: [] }]) as never[]));
    return z.NEVER;
  })
  // Used for the scenario's JSON Schema, which is generated after all modules have loaded.
  .meta({
    get variants() {
      return policies && { policy: policies.callPolicy };
    },
  }) as unknown as typeof whole.callPolicy;

export const loadPolicies: typeof whole.loadPolicies = async () => {
  if (policies !== undefined) return false;
  policies = await import("./policies.ts");
  ({ guarded } = policies);
  return true;
};
