/** A parameter combination with its values for two measures. */
export interface Weighed {
  readonly cell: number;
  readonly x: number;
  readonly y: number;
}

/**
 * Returns the non-dominated points in order of increasing x.
 *
 * @param isHigherBetter - Whether higher values are better, per axis.
 */
export function paretoFront(points: readonly Weighed[], isMore: { x: boolean; y: boolean }): Weighed[] {
  const [toX, toY] = [isMore.x ? -1 : 1, isMore.y ? -1 : 1];
  const fromBest = points.toSorted((a, b) => toX * (a.x - b.x) || toY * (a.y - b.y));
  const front: Weighed[] = [];
  for (const point of fromBest) {
    const last = front.at(-1);
    const isEqual = last?.x === point.x && last.y === point.y;
    if (last === undefined || isEqual || toY * point.y < toY * last.y) front.push(point);
  }
  return isMore.x ? front.toReversed() : front;
}
