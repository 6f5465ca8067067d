import { element, escapeText, type Attributes } from "../../../base/index.ts";

/** Records `Path2D` calls as SVG path data. */
export class SvgPath {
  #d = "";
  #isOpen = false;

  get d(): string {
    return this.#d;
  }

  beginPath(): void {
    this.#d = "";
    this.#isOpen = false;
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
function formatCoordinate(value: number): string {
  return String(Math.round(value * 100) / 100 || 0);
}

/** Returns the width of text in a font, in pixels. */
export type MeasureText = (text: string, font: string) => number;

/**
 * Records canvas 2D drawing calls as SVG. Implements only the subset of the API that `drawDiagram` documents. A pattern
 * is a fill such as `url(#hatch)`, and the caller must add its definition.
 */
export class SvgContext extends SvgPath {
  readonly #measure: MeasureText;
  /** Prefix for all element IDs. */
  readonly #prefix: string;
  readonly #shapes: string[] = [];
  readonly #clips: string[] = [];
  readonly #saved: object[] = [];
  /** Clip path ID of the currently open group. */
  #openClipId = "";
  fillStyle = "#000";
  strokeStyle = "#000";
  lineWidth = 1;
  globalAlpha = 1;
  font = "10px sans-serif";
  textAlign = "left";
  dash: readonly number[] = [];
  /** ID of the current clip path, or an empty string if none. */
  clipId = "";

  constructor(measure: MeasureText, prefix = "") {
    super();
    this.#measure = measure;
    this.#prefix = prefix;
  }

  /** Returns the clip path definitions, followed by the shapes in drawing order. */
  toSvg(): string {
    const clips = this.#clips.map(
      (d, index) => `<clipPath id="${this.#prefix}clip-${index + 1}"><path d="${d}"/></clipPath>`,
    );
    const end = this.#openClipId === "" ? "" : "</g>";
    return `<defs>${clips.join("")}</defs>\n${this.#shapes.join("\n")}${end}`;
  }

  setLineDash(dash: readonly number[]): void {
    this.dash = dash.slice();
  }

  save(): void {
    // The public fields are the drawing state.
    this.#saved.push(Object.assign({}, this));
  }

  restore(): void {
    Object.assign(this, this.#saved.pop());
  }

  /** Replaces the clip path instead of intersecting with it, since the diagram never nests clips. */
  clip(): void {
    this.#clips.push(this.d);
    this.clipId = `${this.#prefix}clip-${this.#clips.length}`;
  }

  fill(path: SvgPath = this): void {
    if (path.d !== "") this.#add("path", { d: path.d, fill: this.fillStyle, ...this.#alpha() });
  }

  stroke(path: SvgPath = this): void {
    if (path.d !== "") this.#add("path", { d: path.d, ...this.#strokes() });
  }

  fillRect(x: number, y: number, width: number, height: number): void {
    this.#add("rect", { ...box(x, y, width, height), fill: this.fillStyle, ...this.#alpha() });
  }

  strokeRect(x: number, y: number, width: number, height: number): void {
    this.#add("rect", { ...box(x, y, width, height), ...this.#strokes() });
  }

  /** Does nothing. The image starts empty, and the caller adds the background. */
  clearRect(): void {}

  fillText(text: string, x: number, y: number): void {
    const { font, fillStyle, textAlign } = this;
    const anchor =
      textAlign === "center" ? "middle" : textAlign === "right" || textAlign === "end" ? "end" : undefined;
    const attributes = {
      x: formatCoordinate(x),
      y: formatCoordinate(y),
      fill: fillStyle,
      ...(anchor === undefined ? {} : { "text-anchor": anchor }),
      ...this.#alpha(),
      style: `font: ${font}`,
    };
    this.#add("text", attributes, escapeText(text));
  }

  measureText(text: string): { readonly width: number } {
    return { width: this.#measure(text, this.font) };
  }

  #strokes(): Attributes {
    const { strokeStyle, lineWidth, dash } = this;
    return {
      fill: "none",
      stroke: strokeStyle,
      "stroke-width": formatCoordinate(lineWidth),
      ...(dash.length === 0 ? {} : { "stroke-dasharray": dash.join(" ") }),
      ...this.#alpha(),
    };
  }

  #alpha(): Attributes {
    const { globalAlpha } = this;
    return globalAlpha === 1 ? {} : { opacity: String(Math.round(globalAlpha * 1_000) / 1_000) };
  }

  #add(name: string, attributes: Attributes, content = ""): void {
    const clip = this.clipId;
    let shape = element(name, attributes, content);
    if (clip !== this.#openClipId) {
      const end = this.#openClipId === "" ? "" : "</g>";
      shape = clip === "" ? end + shape : `${end}<g clip-path="url(#${clip})">${shape}`;
      this.#openClipId = clip;
    }
    this.#shapes.push(shape);
  }
}

/** Returns a rectangle's SVG attributes. Normalizes negative sizes, which a canvas allows but SVG does not. */
function box(x: number, y: number, width: number, height: number): Attributes {
  return {
    x: formatCoordinate(Math.min(x, x + width)),
    y: formatCoordinate(Math.min(y, y + height)),
    width: formatCoordinate(Math.abs(width)),
    height: formatCoordinate(Math.abs(height)),
  };
}
