import { literalNumber, ok, referencesIn, type Expression, type Result } from "../../base/index.ts";
import type { Program } from "../../runtime/index.ts";
import { parseError, parseExpression } from "../expressions/parse-expression.ts";
import type { TextDiagnostic } from "../parse/diagnostic.ts";
import { STATE_CONDITION_EXAMPLES } from "../schema/model-check-schema.ts";

/**
 * A model checker's predicate on a cluster state, such as `leader <= 1`. Each name is a role and evaluates to the
 * number of running nodes that have that role.
 */
export type StateCondition = Expression<string>;

export function parseStateCondition(
  text: string,
  systems: readonly { readonly program: Pick<Program, "replication"> }[],
): Result<StateCondition, TextDiagnostic> {
  const roles = Array.from(new Set(systems.flatMap(({ program }) => program.replication?.roles ?? [])));
  const condition = parseExpression(text, {
    noun: "property",
    result: "boolean",
    examples: STATE_CONDITION_EXAMPLES,
    names: roles,
    resolveName(token) {
      if (roles.includes(token.text)) return token.text;
      throw parseError(`unknown role "${token.text}"`, token, roles, token.text);
    },
    // Reject a division unless the divisor is a nonzero constant. Dividing by zero would make the condition neither
    // true nor false.
    validateArithmetic: (operation) =>
      operation.kind === "binary" && operation.operator === "/" && (literalNumber(operation.right) ?? 0) === 0
        ? "the divisor must be a nonzero constant, because the number of nodes in a role can be 0"
        : undefined,
  });
  return condition.ok ? ok(countNodesOnce(condition.value)) : condition;
}

/**
 * Removes repeated roles from each sum of roles, so `leader + leader <= 1` becomes `leader <= 1`. A sum of roles counts
 * the nodes that have any of those roles, so no node may be counted twice.
 */
function countNodesOnce(expression: StateCondition): StateCondition {
  if (isSumOfRoles(expression))
    return Array.from(new Set(referencesIn(expression)))
      .map((target): StateCondition => ({ kind: "reference", type: "number", target }))
      .reduce((left, right) => ({ kind: "binary", type: "number", operator: "+", left, right }));
  if (expression.kind === "not") return { ...expression, of: countNodesOnce(expression.of) };
  if (expression.kind !== "binary" || expression.type !== "boolean") return expression;
  return { ...expression, left: countNodesOnce(expression.left), right: countNodesOnce(expression.right) };
}

function isSumOfRoles(expression: StateCondition): boolean {
  if (expression.kind !== "binary") return expression.kind === "reference";
  return expression.operator === "+" && isSumOfRoles(expression.left) && isSumOfRoles(expression.right);
}
