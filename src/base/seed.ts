export const MAX_SEED_LENGTH = 200;

/**
 * Validates a seed and returns an error message, or undefined if it is valid. All inputs use this rule, because seeds
 * appear in file names, commands and single-line comments.
 */
export function validateSeed(text: string): string | undefined {
  if (text === "") return "a seed has at least one character";
  if (text.length > MAX_SEED_LENGTH) return `a seed has at most ${MAX_SEED_LENGTH} characters`;
  if (/[\p{Cc}\p{Zl}\p{Zp}]/u.test(text)) return "a seed is one line, without control characters";
  return undefined;
}
