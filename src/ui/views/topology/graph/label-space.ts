import type { Point } from "../../../shared/components/glyphs.ts";

export interface Rectangle extends Point {
  readonly width: number;
  readonly height: number;
}

/** Side of a cell of the grid, which is the precision of the collision test. */
const CELL = 3;

/** Tracks which parts of a drawing are covered, so that labels can go where they overlap nothing. */
export class LabelSpace {
  readonly #covered = new Set<number>();
  readonly #size: Pick<Rectangle, "width" | "height">;

  constructor(size: Pick<Rectangle, "width" | "height">) {
    this.#size = size;
  }

  cover(area: Rectangle): void {
    for (const cell of this.#cellsOf(area)) this.#covered.add(cell);
  }

  /** Covers an area if it is free and inside the drawing, and returns whether it was. */
  claim(area: Rectangle): boolean {
    const { x, y, width, height } = area;
    if (x < 0 || y < 0 || x + width > this.#size.width || y + height > this.#size.height) return false;
    for (const cell of this.#cellsOf(area)) if (this.#covered.has(cell)) return false;
    this.cover(area);
    return true;
  }

  *#cellsOf({ x, y, width, height }: Rectangle): Generator<number> {
    const columns = Math.ceil(this.#size.width / CELL) + 1;
    for (let row = Math.floor(y / CELL); row * CELL < y + height; row++)
      for (let column = Math.floor(x / CELL); column * CELL < x + width; column++)
        yield row * columns + column;
  }
}
