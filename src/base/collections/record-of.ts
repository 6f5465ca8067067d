/** Replaces `Object.fromEntries`, which is many times slower for a few entries. No key may be `__proto__`. */
export function recordOf<T>(entries: Iterable<readonly [name: string, value: T]>): Record<string, T> {
  const record: Record<string, T> = {};
  for (const [name, value] of entries) record[name] = value;
  return record;
}
