import { createDigest, exp, formatDigest, ln, mixValue, pow } from "../../src/base/index.ts";

const ARGUMENTS = 20_000;

/**
 * Returns a 16-digit hexadecimal digest of the exact results of the engine's `ln`, `exp` and `pow` for many arguments.
 * Scenario times are whole microseconds, so a fingerprint rarely reveals a difference in the last bit.
 */
export function mathDigest(): string {
  const digest = createDigest();
  let state = 1;
  const uniform = (): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) | 0;
    return ((state >>> 0) + 0.5) / 2 ** 32;
  };
  for (let index = 0; index < ARGUMENTS; index++) {
    const x = uniform();
    mixValue(digest, ln(x));
    mixValue(digest, ln(x * 1e6));
    mixValue(digest, exp(x * 40 - 20));
    mixValue(digest, pow(uniform(), x * 3));
  }
  return formatDigest(digest);
}
