import stdlibExp from "@stdlib/math-base-special-exp";
import stdlibLn from "@stdlib/math-base-special-ln";

/**
 * Deterministic transcendental functions. `Math.log`, `Math.exp` and `Math.pow` differ in the last bit between
 * JavaScript engines, which would make runs diverge. These implementations use only basic arithmetic and give
 * bit-identical results everywhere.
 */

/** Returns the natural logarithm of x. */
export const ln: (x: number) => number = stdlibLn;

/** Returns e raised to the power x. */
export const exp: (x: number) => number = stdlibExp;
