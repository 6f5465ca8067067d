import stdlibErfc from "@stdlib/math-base-special-erfc";
import stdlibExp from "@stdlib/math-base-special-exp";
import stdlibLn from "@stdlib/math-base-special-ln";
import stdlibPow from "@stdlib/math-base-special-pow";

/**
 * Deterministic transcendental functions. `Math.log`, `Math.exp` and `Math.pow` differ in the last bit between
 * JavaScript engines, which would make runs diverge. These implementations use only basic arithmetic and give
 * bit-identical results everywhere.
 */

/** Returns the natural logarithm of x. */
export const ln: (x: number) => number = stdlibLn;

/** Returns e raised to the power x. */
export const exp: (x: number) => number = stdlibExp;

/** Returns the complementary error function of x. */
export const erfc: (x: number) => number = stdlibErfc;

/** Returns x raised to the power y. */
export const pow: (x: number, y: number) => number = stdlibPow;

/** The fractional part of the golden ratio. Its multiples modulo 1 spread evenly and never repeat. */
export const GOLDEN_FRACTION = 0.618_033_988_749_895;
