/** As `Object.fromEntries`, which takes many times as long for a few entries. No name is `__proto__`. */
export function recordOf<T>(entries: Iterable<readonly [name: string, value: T]>): Record<string, T> {
  const record: Record<string, T> = {};
  for (const [name, value] of entries) record[name] = value;
  return record;
}
