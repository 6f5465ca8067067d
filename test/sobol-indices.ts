/** Returns `count` equally likely values that approximate a uniform range. */
export function midpoints(low: number, high: number, count = 24): number[] {
  return Array.from({ length: count }, (_, index) => low + ((index + 0.5) / count) * (high - low));
}

/** Computes the first-order and total Sobol indices of `f` by brute force over every combination of the values. */
export function exactSobolIndices(
  axes: readonly (readonly number[])[],
  f: (point: readonly number[]) => number,
): { readonly firstOrder: number; readonly total: number }[] {
  const grid = axes.reduce<number[][]>(
    (points, axis) => points.flatMap((point) => axis.map((x) => [...point, x])),
    [[]],
  );
  const values = grid.map(f);
  const varianceOfMeans = (keyOf: (index: number) => number): number => {
    const groups = new Map<number, number[]>();
    for (const [index, value] of values.entries()) {
      const key = keyOf(index);
      if (groups.get(key)?.push(value) === undefined) groups.set(key, [value]);
    }
    const means = Array.from(groups.values(), meanOf);
    return meanOf(means.map((mean) => mean * mean)) - meanOf(means) ** 2;
  };
  const variance = varianceOfMeans((index) => index);
  return axes.map(({ length }, axis) => {
    const stride = axes.slice(axis + 1).reduce((product, later) => product * later.length, 1);
    const digit = (index: number): number => Math.floor(index / stride) % length;
    const rounded = (share: number): number => Math.round(1e6 * Math.max(0, share)) / 1e6;
    return {
      firstOrder: rounded(varianceOfMeans(digit) / variance),
      total: rounded(1 - varianceOfMeans((index) => index - digit(index) * stride) / variance),
    };
  });
}

function meanOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
