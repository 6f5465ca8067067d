import { schemasAt, type JsonSchema } from "../../../session/index.ts";
import type { YamlLocation } from "../common/yaml-location.ts";

/**
 * Returns the schemas declared at a path. Unlike `schemasAt`, does not expand unions, so a union's own description is
 * preserved.
 */
export function declaredAt(
  root: JsonSchema,
  path: YamlLocation["path"],
  data: unknown,
): readonly JsonSchema[] {
  const last = path.at(-1);
  if (last === undefined) return [root];
  return schemasAt(root, path.slice(0, -1), data).flatMap((parent) => {
    const own =
      typeof last === "number"
        ? (parent.prefixItems?.[last] ?? parent.items)
        : (parent.properties?.[last] ?? parent.additionalProperties);
    return typeof own === "object" ? [own] : [];
  });
}
