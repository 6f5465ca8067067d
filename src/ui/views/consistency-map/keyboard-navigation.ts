import { strongerOf, weakerOf } from "../../../checkers/index.ts";
import type { MapLayout, PlacedModel } from "./layout.ts";

/** A direction on the map. Up is stronger and down is weaker. */
export type MapDirection = "up" | "down" | "left" | "right";

/** Returns the adjacent model in a direction, or undefined at the edge of the map. */
export function nextModel(layout: MapLayout, id: string, direction: MapDirection): string | undefined {
  const from = layout.models.find(({ model }) => model.id === id);
  if (from === undefined) return undefined;
  const neighborIds = direction === "down" ? weakerOf(id) : direction === "up" ? strongerOf(id) : [];
  const others = layout.models.filter(({ model }) => neighborIds.includes(model.id));
  const candidates =
    others.length > 0 ? others : layout.models.filter((model) => isInDirection(from, model, direction));
  return candidates.sort((a, b) => distance(from, a, direction) - distance(from, b, direction))[0]?.model.id;
}

function isInDirection(from: PlacedModel, to: PlacedModel, direction: MapDirection): boolean {
  switch (direction) {
    case "up":
      return to.top < from.top;
    case "down":
      return to.top > from.top;
    case "left":
      return middleOf(to) < middleOf(from);
    case "right":
      return middleOf(to) > middleOf(from);
  }
}

/** Returns a distance that weights vertical offsets more heavily, to favor the nearest row. */
function distance(from: PlacedModel, to: PlacedModel, direction: MapDirection): number {
  const dx = Math.abs(middleOf(to) - middleOf(from));
  const dy = Math.abs(to.top - from.top);
  return direction === "left" || direction === "right" ? dx + 8 * dy : dy * 8 + dx;
}

function middleOf({ left, width }: PlacedModel): number {
  return left + width / 2;
}
