import { unknownAt, type Diagnostic } from "../parse/diagnostic.ts";
import type { Nodes, Sections } from "../parse/parsed-sections.ts";

/** Reports unknown roles in conditions, and symmetry or operations that no program supports. */
export function validateModelCheck({ modelCheck }: Sections, { systems }: Nodes): Diagnostic[] {
  if (modelCheck === undefined || systems.length === 0) return [];
  const known = new Set(systems.flatMap(({ program }) => program.roles ?? []));
  const roles = (["always", "sometimes", "eventually"] as const).flatMap((key) =>
    modelCheck[key].flatMap(({ counts }, index) =>
      counts
        .flatMap((count) => count.roles)
        .filter((role) => !known.has(role))
        .map((role) => unknownAt(["modelCheck", key, index], "role", role, known)),
    ),
  );
  if (modelCheck.symmetry && !systems.some(({ program }) => program.permute !== undefined)) {
    const problem = "symmetry requires a program with interchangeable nodes";
    roles.push({ path: ["modelCheck", "symmetry"], problem, accepted: ["false"] });
  }
  const hasServer = systems.some(({ program }) => "Response" in program.messages);
  if (hasServer || modelCheck.operations.length === 0) return roles;
  const problem = "operations require a program that serves clients";
  return [...roles, { path: ["modelCheck", "operations"], problem, accepted: ["no operations"] }];
}
