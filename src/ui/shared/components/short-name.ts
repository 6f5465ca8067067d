/**
 * Truncates a name in the middle, because names within a system often differ only at the end: `postgres-replica-1`
 * becomes `postgr…lica-1`.
 */
export function shortName(name: string, maxChars: number): string {
  const maxLength = Math.max(3, Math.floor(maxChars));
  if (name.length <= maxLength) return name;
  const end = Math.ceil((maxLength - 1) / 2);
  return `${name.slice(0, maxLength - 1 - end)}…${name.slice(name.length - end)}`;
}

/** Approximate character width of a bold label, in ems. */
export const CHAR_WIDTH_EM = 0.6;
