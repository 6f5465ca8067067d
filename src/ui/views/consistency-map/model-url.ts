import { findMapModel, findNamedModel, type MapModel } from "../../../checkers/index.ts";

/**
 * Returns a model's name for the URL. This is normally its ID. If that ID would resolve to a different model for this
 * run, as `causal` does for a run with transactions, returns the qualified name `family.name`.
 */
export function modelNameForUrl(id: string, family: MapModel["family"] | undefined): string {
  if (findNamedModel(id, family)?.id === id) return id;
  const { family: modelFamily, name } = findMapModel(id)!;
  return `${modelFamily}.${name}`;
}
