import { ticks } from "d3";

/**
 * An invertible linear map from a domain to a range. It matches d3's `scaleLinear`, which is not used because its
 * color, string, and format support is larger than all of the diagram code.
 */
export interface LinearScale {
  (value: number): number;
  invert(place: number): number;
  /** Returns about `count` round values within the domain. */
  ticks(count: number): number[];
  readonly domain: Span;
  readonly range: Span;
}

type Span = readonly [from: number, to: number];

export function linearScale(domain: Span, range: Span): LinearScale {
  return Object.assign((value: number) => interpolate(range, normalize(domain, value)), {
    invert: (position: number) => interpolate(domain, normalize(range, position)),
    ticks: (count: number) => ticks(...domain, count),
    domain,
    range,
  });
}

/** Returns a linear scale that clamps its input to the domain. */
export function clampedScale(domain: Span, range: Span): LinearScale {
  const scale = linearScale(domain, range);
  return Object.assign((value: number) => scale(clamp(domain, value)), {
    ...scale,
    invert: (position: number) => clamp(domain, scale.invert(position)),
  });
}

/** Returns the fractional position of a value in a span, or 0.5 if the span has zero length. */
function normalize([from, to]: Span, value: number): number {
  return to === from ? 0.5 : (value - from) / (to - from);
}

function interpolate([from, to]: Span, fraction: number): number {
  return from * (1 - fraction) + to * fraction;
}

function clamp([from, to]: Span, value: number): number {
  return Math.max(from, Math.min(to, value));
}
