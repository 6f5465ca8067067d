/**
 * Returns a function that makes React keys unique by numbering repeated keys. Call `createUniqueKeys` once per render.
 *
 * Use it for items that can be equal, such as timers with the same due time. React leaves stale rows behind when
 * siblings have the same key.
 */
export function createUniqueKeys(): (key: string | number) => string {
  const counts = new Map<string, number>();
  return (key) => {
    const count = counts.get(String(key)) ?? 0;
    counts.set(String(key), count + 1);
    return `${count}:${key}`;
  };
}
