import type * as whole from "./power.ts";

let power: typeof whole | undefined;

/** Lazy version of `pow` from `power.ts`, which the web app's session worker loads when a scenario needs it. */
export const pow: typeof whole.pow = (x, y) => power!.pow(x, y);

export const hasPower: typeof whole.hasPower = () => power !== undefined;

export const loadPower: typeof whole.loadPower = async () => {
  if (power !== undefined) return false;
  power = await import("./power.ts");
  return true;
};
