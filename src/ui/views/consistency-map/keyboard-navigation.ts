import { strongerOf, weakerOf } from "../../../checkers/index.ts";
import type { MapLayout, PlacedModel } from "./layout.ts";

/** A direction on the map. Up is stronger and down is weaker. */
export type MapDirection = "up" | "down" | "left" | "right";

/** Returns the adjacent model in a direction, or undefined at the edge of the map. */
export function nextModel(layout: MapLayout, id: string, direction: MapDirection): string | undefined {
  const from = layout.models.find(({ model }) => model.id === id);
  if (from === undefined) return undefined;
  const joined = direction === "down" ? weakerOf(id) : direction === "up" ? strongerOf(id) : [];
  const others = layout.models.filter(({ model }) => joined.includes(model.id));
  const reached =
    others.length > 0 ? others : layout.models.filter((model) => isInDirection(from, model, direction));
  return reached.sort((a, b) => distance(from, a, direction) - distance(from, b, direction))[0]?.model.id;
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
  const across = Math.abs(middleOf(to) - middleOf(from));
  const down = Math.abs(to.top - from.top);
  return direction === "left" || direction === "right" ? across + 8 * down : down * 8 + across;
}

function middleOf({ left, width }: PlacedModel): number {
  return left + width / 2;
}
