/** Keeps the names of a key figure's `variants` from labeling runs with other settings than they describe. */
import {
  dataOf,
  editData,
  findParamPath,
  parsePath,
  valueAtPath,
  withValueAt,
  type Figure,
} from "../../scenario/index.ts";

const FIGURE = ["view", "figure"];

/**
 * Returns whether a change to a scenario's data alters a setting that its variants compare, but not the variants. A
 * variant inherits each setting that it does not state, so its name may no longer be true.
 */
export function outdatesVariants(before: unknown, after: unknown): boolean {
  const isChanged = (path: string): boolean => {
    const [was, is] = [before, after].map((data) => valueAtPath(data, parsePath(path) ?? []));
    return JSON.stringify(was) !== JSON.stringify(is);
  };
  const variants = (valueAtPath(after, [...FIGURE, "variants"]) ?? []) as NonNullable<Figure["variants"]>;
  const names = variants.flatMap((variant) => Object.keys(variant.with ?? {}));
  return (
    names.some((name) => isChanged(findParamPath(after, name) ?? name)) && !isChanged("view.figure.variants")
  );
}

/** Returns the text of a changed scenario, without its `variants` if the changes since `original` have outdated them. */
export function withoutOutdatedVariants(text: string, original: string): string {
  if (!outdatesVariants(dataOf(original), dataOf(text))) return text;
  const { variants: _, ...figure } = valueAtPath(dataOf(text), FIGURE) as Figure;
  const data = withValueAt(dataOf(text), FIGURE, figure) as Record<string, unknown>;
  const edited = editData(text, "", () => data);
  if (edited.ok) return edited.value;
  // A layout that cannot be edited in place is serialized again, without its comments.
  return Object.entries(data)
    .map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`)
    .join("");
}
