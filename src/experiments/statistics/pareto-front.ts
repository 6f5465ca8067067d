/** A parameter combination with its values for two measures. */
export interface TradeOffPoint {
  readonly cell: number;
  readonly x: number;
  readonly y: number;
}

/**
 * Returns the non-dominated points in order of increasing x.
 *
 * @param isHigherBetter - Whether higher values are better, per axis.
 */
export function paretoFront(
  points: readonly TradeOffPoint[],
  isHigherBetter: { x: boolean; y: boolean },
): TradeOffPoint[] {
  const [toX, toY] = [isHigherBetter.x ? -1 : 1, isHigherBetter.y ? -1 : 1];
  const fromBest = points.toSorted((a, b) => toX * (a.x - b.x) || toY * (a.y - b.y));
  const front: TradeOffPoint[] = [];
  for (const point of fromBest) {
    const last = front.at(-1);
    const isEqual = last?.x === point.x && last.y === point.y;
    if (last === undefined || isEqual || toY * point.y < toY * last.y) front.push(point);
  }
  return isHigherBetter.x ? front.toReversed() : front;
}
