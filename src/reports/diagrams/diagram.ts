/** What the container and sequence diagrams share. */

/** One diagram, as Mermaid source for Markdown and as a picture for HTML. */
export interface Diagram {
  readonly title: string;
  readonly mermaid: string;
  readonly svg: string;
}

export interface Point {
  readonly x: number;
  readonly y: number;
}

const MAX_LABEL_LENGTH = 40;

/** Shortens a name from a scenario, and keeps both ends because similar names often differ in their suffix. */
export function labelOf(name: string): string {
  const characters = Array.from(name.replaceAll(/\s+/g, " ").trim());
  return characters.length <= MAX_LABEL_LENGTH
    ? characters.join("")
    : `${characters.slice(0, MAX_LABEL_LENGTH - 11).join("")}…${characters.slice(-10).join("")}`;
}

/** Replaces the characters that Mermaid can read as syntax or markup with its entity codes. */
export function toMermaidText(label: string): string {
  return label.replaceAll(/[^\p{L}\p{N} .,_+/()×…-]/gu, (character) => `#${character.codePointAt(0)!};`);
}

/** Returns the open path of an arrowhead at `to`. */
export function arrowhead(from: Point, to: Point): string {
  const angle = Math.atan2(to.y - from.y, to.x - from.x);
  const corner = (turn: number): string =>
    `${(to.x - 9 * Math.cos(angle + turn)).toFixed(1)} ${(to.y - 9 * Math.sin(angle + turn)).toFixed(1)}`;
  return `M${corner(0.42)}L${to.x.toFixed(1)} ${to.y.toFixed(1)}L${corner(-0.42)}`;
}
