import * as fc from "fast-check";

/** Any Unicode character except a surrogate, biased toward ASCII and control characters. */
const character = fc
  .oneof(
    fc.integer({ min: 0, max: 0x7f }),
    fc.integer({ min: 0x80, max: 0xd7ff }),
    fc.integer({ min: 0xe000, max: 0x10ffff }),
  )
  .map((code) => String.fromCodePoint(code));

/**
 * Generates arbitrary Unicode text. fast-check's built-in units enumerate every character, which takes longer than the
 * tests themselves.
 */
export function anyText(length: fc.StringSharedConstraints = {}): fc.Arbitrary<string> {
  return fc.string({ ...length, unit: character });
}
