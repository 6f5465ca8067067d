import type { TagInfo } from "../../../session/index.ts";

export interface Point {
  readonly x: number;
  readonly y: number;
}

export type Family = TagInfo["family"];

/**
 * The shape that represents each category of message, such as a circle for `append` and a diamond for `vote`. `half` is
 * the shape's half-width as a multiple of the nominal radius, chosen so that all shapes appear the same size.
 */
const shapes: Record<Family, { readonly path: (half: number) => string; readonly half: number }> = {
  append: { path: circlePath, half: 1 },
  vote: { path: diamondPath, half: 1.138 },
  client: { path: squarePath, half: 0.88 },
  other: { path: circlePath, half: 1 },
  timer: { path: squarePath, half: 0.5 },
};

/** Returns the SVG path of a glyph centered on the origin, with approximately the given radius. */
export function glyphPath(family: Family, radius: number): string {
  const { path, half } = shapes[family];
  return path(Math.round(half * radius * 1000) / 1000);
}

function circlePath(half: number): string {
  const arc = `A${half} ${half} 0 1 1 `;
  return `M${half} 0${arc}${-half} 0${arc}${half} 0Z`;
}

function diamondPath(half: number): string {
  return `M0 ${-half}L${half} 0L0 ${half}L${-half} 0Z`;
}

function squarePath(half: number): string {
  return `M${-half} ${-half}H${half}V${half}H${-half}Z`;
}

export function crossPath(radius: number): string {
  return `M${-radius} ${-radius}L${radius} ${radius}M${radius} ${-radius}L${-radius} ${radius}`;
}
