import { findMapModel, findNamedModel, type MapModel } from "../../../checkers/index.ts";

/**
 * Returns a model's name for the URL: its ID, or its qualified name if the ID would resolve to another model in the
 * run's family.
 */
export function modelNameForUrl(id: string, family: MapModel["family"] | undefined): string {
  if (findNamedModel(id, family)?.id === id) return id;
  const { family: own, name } = findMapModel(id)!;
  return `${own}.${name}`;
}
