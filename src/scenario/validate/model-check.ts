import { unknownAt, type Problem } from "../parse/diagnostic.ts";
import type { Nodes, Sections } from "../parse/readable-sections.ts";

/** Conditions that name a role which no program has, and operations that no program answers. */
export function checkExplore({ explore }: Sections, { systems }: Nodes): Problem[] {
  if (explore === undefined || systems.length === 0) return [];
  const known = new Set(systems.flatMap(({ program }) => program.roles ?? []));
  const roles = (["always", "sometimes", "eventually"] as const).flatMap((key) =>
    explore[key].flatMap(({ counts }, index) =>
      counts
        .flatMap((count) => count.roles)
        .filter((role) => !known.has(role))
        .map((role) => unknownAt(["explore", key, index], "role", role, known)),
    ),
  );
  if (explore.symmetry && !systems.some(({ program }) => program.renamed !== undefined)) {
    const problem = "no program here has interchangeable nodes";
    roles.push({ path: ["explore", "symmetry"], problem, accepted: ["false"] });
  }
  const isAnswered = systems.some(({ program }) => "Response" in program.messages);
  if (isAnswered || explore.operations.length === 0) return roles;
  const problem = "no program here answers clients";
  return [...roles, { path: ["explore", "operations"], problem, accepted: ["no operations"] }];
}
