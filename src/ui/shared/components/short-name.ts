/**
 * A name in at most so many letters, shortened in the middle: names of one system often begin alike and differ at the
 * end, `postgres-replica-1` → `postgr…lica-1`.
 */
export function shortName(name: string, letters: number): string {
  const most = Math.max(3, Math.floor(letters));
  if (name.length <= most) return name;
  const end = Math.ceil((most - 1) / 2);
  return `${name.slice(0, most - 1 - end)}…${name.slice(name.length - end)}`;
}

/** Width of a letter of a strong name, in sizes of its text. */
export const LETTER = 0.6;
