export const MAX_SEED_LENGTH = 200;

/**
 * Validates a seed and returns an error message, or undefined if it is valid. All inputs use this rule, because seeds
 * appear in file names, commands and single-line comments.
 */
export function validateSeed(text: string): string | undefined {
  if (text === "") return "the seed must not be empty";
  if (text.length > MAX_SEED_LENGTH) return `the seed must have at most ${MAX_SEED_LENGTH} characters`;
  if (/[\p{Cc}\p{Zl}\p{Zp}]/u.test(text)) return "the seed must be a single line without control characters";
  return undefined;
}
