/**
 * Removes the first `count` values. An array that is emptied keeps its room: after `splice` the next `push` would allocate
 * it again.
 */
export function dropFirst(values: unknown[], count: number): void {
  if (count < values.length) values.splice(0, count);
  else while (values.length > 0) values.pop();
}
