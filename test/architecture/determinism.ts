import { Visitor } from "vite";
import { engineLayers, layerOf } from "./import-table.ts";
import { violation, type Module, type Violation } from "./modules.ts";

/** The members of `Math` that give the same bits in every JavaScript engine. */
const exactMath = new Set(
  "abs ceil clz32 floor fround imul max min round sign sqrt trunc E LN10 LN2 LOG10E LOG2E PI SQRT1_2 SQRT2".split(
    " ",
  ),
);

/**
 * Finds nondeterministic constructs in the engine that the linter cannot ban: `**` (which is `Math.pow`), `for … in`
 * (which does not use insertion order for integer-like keys), aliases of `Math`, and members of `Math` that are not
 * known to be exact.
 */
export function determinismViolations(modules: readonly Module[]): Violation[] {
  return modules.filter(({ path }) => engineLayers.includes(layerOf(path) ?? "")).flatMap(violationsIn);
}

/** Building the syntax tree is expensive, so modules without a match are skipped. */
const suspicious = /\bMath\b|[^/]\*\*|\bfor\s*\([^;)]*\sin\s/;

function violationsIn(module: Module): Violation[] {
  if (!suspicious.test(module.text)) return [];
  const found: Violation[] = [];
  const exact = new Set<number>();
  const mathUses: number[] = [];
  const catchPower = ({ operator, start }: { operator: string; start: number }): void => {
    if (operator.startsWith("**")) found.push(violation(module, start, `${operator} is Math.pow`));
  };
  new Visitor({
    BinaryExpression: catchPower,
    AssignmentExpression: catchPower,
    ForInStatement: ({ start }) => {
      found.push(violation(module, start, "for…in has an order of its own"));
    },
    MemberExpression: ({ object, property, computed }) => {
      if (!computed && property.type === "Identifier" && exactMath.has(property.name))
        exact.add(object.start);
    },
    Identifier: ({ name, start }) => {
      if (name === "Math") mathUses.push(start);
    },
  }).visit(module.ast.program);
  const inexact = mathUses.filter((start) => !exact.has(start));
  return [
    ...found,
    ...inexact.map((start) => violation(module, start, "of Math only the exact members, by name")),
  ];
}
