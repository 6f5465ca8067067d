import type { ResourceView } from "../../../runtime/index.ts";

/** Sums the use of each pool and lock over the replicas of a service. */
export function sumResources(views: readonly ResourceView[]): ResourceView[] {
  return Array.from(
    Map.groupBy(views, ({ name }) => name),
    ([name, parts]) => {
      const sum = (field: "held" | "size" | "waiting"): number =>
        parts.reduce((total, part) => total + (part[field] ?? 0), 0);
      return {
        name,
        held: sum("held"),
        waiting: sum("waiting"),
        ...(sum("size") > 0 && { size: sum("size") }),
      };
    },
  );
}
