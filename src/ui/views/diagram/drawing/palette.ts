import { strokeLine } from "./strokes.ts";

/** Design tokens for the canvas, read from CSS so that colors are defined in one place. */
export type Palette = Readonly<ReturnType<typeof readPalette>>;

/** Returns a fill that repeats a square tile of `pitch` pixels. */
type CreatePattern = (
  pitch: number,
  draw: (tile: CanvasRenderingContext2D) => void,
) => CanvasPattern | string;

let cached: { readonly key: string; readonly palette: Palette } | undefined;

/** Returns the palette of the current theme. Reads the tokens again only when the theme `key` changes. */
export function paletteFor(key: string): Palette {
  if (cached?.key !== key) cached = { key, palette: readPalette(createCanvasPattern) };
  return cached.palette;
}

export function readPalette(createPattern: CreatePattern) {
  const style = getComputedStyle(document.documentElement);
  const token = (name: string): string => style.getPropertyValue(`--${name}`).trim();
  const number = (name: string): number => Number.parseFloat(token(name));
  const [leader, candidate, ink, ink2] = [token("leader"), token("candidate"), token("ink"), token("ink-2")];
  const hatch = (color: string, pitch: number, width: number) =>
    createPattern(pitch, (tile) => {
      tile.strokeStyle = color;
      tile.lineWidth = width;
      for (const shift of [-pitch, 0, pitch])
        strokeLine(tile, [shift - 1, pitch + 1], [shift + pitch + 1, -1]);
    });
  const dots = createPattern(4, (tile) => {
    tile.fillStyle = ink;
    for (const at of [0, 2]) tile.fillRect(at, at, 1, 1);
  });
  return {
    paper: token("paper"),
    ink,
    ink2,
    ink3: token("ink-3"),
    hair: token("hair"),
    accent: token("accent"),
    leader,
    candidate,
    candidateInk: token("candidate-ink"),
    follower: token("follower"),
    ok: token("ok"),
    fail: token("fail"),
    info: token("info"),
    fault: token("fault"),
    faultInk: token("fault-ink"),
    /** Color of run B in a comparison. */
    runB: token("run-b"),
    families: { append: leader, vote: candidate, client: ink, other: ink2, timer: ink2 },
    /** Fills for dense message flows: solid, hatched or dotted. */
    flows: { append: leader, vote: hatch(candidate, 4, 2.2), client: dots, other: ink2, timer: ink2 },
    /** Colors for election terms, repeated cyclically. */
    terms: [1, 2, 3, 4, 5].map((term) => token(`term-${term}`)),
    sans: token("sans"),
    line: number("line"),
    lane: number("lane"),
    fade: number("fade"),
    faultHatch: hatch(token("fault"), 6, 1.3),
    candidateHatch: hatch(candidate, 4, 1.8),
  };
}

/** Draws the tile at twice its size, so that it stays sharp on dense screens. */
const createCanvasPattern: CreatePattern = (pitch, draw) => {
  const canvas = Object.assign(document.createElement("canvas"), { width: 2 * pitch, height: 2 * pitch });
  const tile = canvas.getContext("2d")!;
  tile.scale(2, 2);
  draw(tile);
  const pattern = tile.createPattern(canvas, "repeat")!;
  pattern.setTransform(new DOMMatrix().scale(1 / 2));
  return pattern;
};
