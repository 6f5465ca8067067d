/**
 * Removes the first `count` values. Empties the array with `pop` to preserve its capacity, because after `splice` the
 * next `push` would reallocate.
 */
export function dropFirst(values: unknown[], count: number): void {
  if (count < values.length) values.splice(0, count);
  else while (values.length > 0) values.pop();
}
