type Point = readonly [x: number, y: number];

/** Strokes a line through points, in the context's current style. */
export function strokeLine(context: CanvasRenderingContext2D, start: Point, ...rest: Point[]): void {
  context.beginPath();
  context.moveTo(...start);
  for (const point of rest) context.lineTo(...point);
  context.stroke();
}

/** Strokes a dashed line one pixel wide. */
export function strokeDashes(
  context: CanvasRenderingContext2D,
  dash: number[],
  from: Point,
  to: Point,
): void {
  context.lineWidth = 1;
  context.setLineDash(dash);
  strokeLine(context, from, to);
  context.setLineDash([]);
}

/** Adds an × to a path. */
export function addCross(path: CanvasPath, x: number, y: number, radius: number): void {
  path.moveTo(x - radius, y - radius);
  path.lineTo(x + radius, y + radius);
  path.moveTo(x + radius, y - radius);
  path.lineTo(x - radius, y + radius);
}
