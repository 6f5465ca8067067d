/** Records `Path2D` calls as SVG path data. */
export class SvgPath {
  #d = "";
  #isOpen = false;

  get d(): string {
    return this.#d;
  }

  moveTo(x: number, y: number): void {
    this.#d += `M${formatCoordinate(x)} ${formatCoordinate(y)}`;
    this.#isOpen = true;
  }

  lineTo(x: number, y: number): void {
    if (!this.#isOpen) this.moveTo(x, y);
    else this.#d += `L${formatCoordinate(x)} ${formatCoordinate(y)}`;
  }

  rect(x: number, y: number, width: number, height: number): void {
    this.#d += `M${formatCoordinate(x)} ${formatCoordinate(y)}h${formatCoordinate(width)}v${formatCoordinate(height)}h${formatCoordinate(-width)}z`;
    this.#isOpen = false;
  }

  /** Draws a clockwise arc in two halves, because an SVG arc cannot describe a full circle. */
  arc(x: number, y: number, radius: number, from: number, to: number): void {
    const turn = Math.min(to - from, 2 * Math.PI);
    this.lineTo(...pointAt(x, y, radius, from));
    for (const angle of [from + turn / 2, from + turn]) {
      const [endX, endY] = pointAt(x, y, radius, angle);
      this.#d += `A${formatCoordinate(radius)} ${formatCoordinate(radius)} 0 0 1 ${formatCoordinate(endX)} ${formatCoordinate(endY)}`;
    }
  }

  closePath(): void {
    if (this.#isOpen) this.#d += "z";
    this.#isOpen = false;
  }
}

function pointAt(x: number, y: number, radius: number, angle: number): [number, number] {
  return [x + radius * Math.cos(angle), y + radius * Math.sin(angle)];
}

/** Formats a coordinate with at most two decimals. */
export function formatCoordinate(value: number): string {
  return String(Math.round(value * 100) / 100 || 0);
}
