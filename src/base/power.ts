import stdlibPow from "@stdlib/math-base-special-pow";

/**
 * Returns x raised to the power y, bit-identical in every engine (see `deterministic-math.ts`). The implementation is
 * large and rarely needed, so the web app's session worker loads it lazily through `power.on-demand.ts`.
 */
export const pow: (x: number, y: number) => number = stdlibPow;

/**
 * Returns whether `pow` is loaded, which is always true here. With the lazy version, input that needs `pow` must not be
 * parsed until `loadPower` resolves.
 */
export const hasPower = (): boolean => true;

/** Loads `pow`. Resolves to false if it was already loaded, which is always the case here. */
export const loadPower = (): Promise<boolean> => Promise.resolve(false);
