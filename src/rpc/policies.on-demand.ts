import * as z from "zod";
import type * as whole from "./policies.ts";

let policies: typeof whole | undefined;

/** As in `policies.ts`, which the page's engine has behind this as soon as a document has a policy. */
export let guarded: typeof whole.guarded;

export const callPolicy = z
  .unknown()
  .transform((written, context) => {
    const read = policies?.callPolicy.safeParse(written);
    if (read?.success === true) return read.data;
    // Before `loadPolicies` nobody reads what is wrong.
    context.issues.push(...((read?.error.issues ?? [{ code: "custom", path: [] }]) as never[]));
    return z.NEVER;
  })
  // For the document's JSON Schema, which is made when everything is there.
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
