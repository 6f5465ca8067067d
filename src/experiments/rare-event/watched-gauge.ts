import {
  err,
  evaluate,
  literalNumber,
  ok,
  referencesIn,
  type Environment,
  type Expression,
  type ExpressionOperation,
  type Result,
} from "../../base/index.ts";
import { measureNode, type Cluster, type ClusterSpec } from "../../runtime/index.ts";
import {
  migrateGaugeName,
  parseError,
  parseExpression,
  splitClauses,
  validateClauses,
  type TextDiagnostic,
} from "../../scenario/index.ts";

/**
 * The quantity that a rare-event search tracks. It is a weighted sum of per-node gauges, such as
 * `queue-length + 2*active`, added up over the nodes in `nodes`.
 */
export interface WatchedGauge {
  /**
   * The formula to evaluate at each node, such as `queue-length + 2*active`. If a node does not report one of the
   * gauges in the formula, that gauge counts as 0.
   */
  readonly expression: Expression<string>;
  /** The names of the nodes whose values are added up. */
  readonly nodes: readonly string[];
}

type Nodes = ClusterSpec["nodes"];

const KEYWORDS = { of: "a system or node" };
const EXAMPLES = ["queue-length", "queue-length + 2*active of orders"];

/**
 * Parses a gauge such as `queue-length + active of orders`. Each measure is summed over the named systems and nodes, or
 * over all nodes that have it.
 */
export function parseWatchedGauge(text: string, nodes: Nodes): Result<WatchedGauge, TextDiagnostic> {
  const { subject, clauses } = splitClauses(text, KEYWORDS);
  const malformed = validateClauses(clauses, KEYWORDS);
  if (malformed !== undefined) return err(malformed);
  const replicas = nodes.filter(({ kind }) => kind === "replica");
  const accepted = Array.from(new Set(replicas.flatMap(({ name, group }) => [group ?? name, name])));
  const owners = clauses[0]?.values;
  const unknown = owners?.find((owner) => !accepted.includes(owner.text));
  if (unknown !== undefined) {
    const { text: found, offset } = unknown;
    return err({ problem: `unknown system or node "${found}"`, offset, found, accepted });
  }
  const selected = replicas.filter(
    ({ name, group }) => owners?.some((owner) => owner.text === name || owner.text === group) ?? true,
  );
  const names = Array.from(new Set(selected.flatMap(gaugesOf)));
  const parsed = parseExpression(subject, {
    noun: "gauge",
    result: "number",
    examples: EXAMPLES,
    names,
    resolveName(token) {
      if (names.includes(token.text)) return token.text;
      const hint = names.length === 0 ? "; these nodes have no gauges" : "";
      const renamed = migrateGaugeName(token.text);
      throw parseError(
        `unknown gauge "${token.text}"${hint}`,
        token,
        names,
        token.text,
        renamed === token.text ? undefined : renamed,
      );
    },
    validateArithmetic: (operation) =>
      isWeightedSum(operation)
        ? undefined
        : "gauges can only be added, or multiplied by a positive integer, because the search counts levels up from 0",
  });
  if (!parsed.ok) return parsed;
  const measures = referencesIn(parsed.value);
  if (measures.length === 0)
    return err({ problem: "expected a gauge, but found a number", offset: 0, accepted: names });
  const measured = selected.filter((node) => gaugesOf(node).some((name) => measures.includes(name)));
  return ok({ expression: parsed.value, nodes: measured.map(({ name }) => name) });
}

/** Lists the gauges of each system, such as `queue-length of orders`. Queue lengths come first. */
export function listGauges(nodes: Nodes): string[] {
  const replicas = nodes.filter(({ kind }) => kind === "replica");
  const gauges = replicas.flatMap((node) =>
    gaugesOf(node).map((gauge) => `${gauge} of ${node.group ?? node.name}`),
  );
  const rank = (gauge: string): number => (gauge.startsWith("queue-length ") ? 0 : 1);
  return Array.from(new Set(gauges)).sort((a, b) => rank(a) - rank(b));
}

function gaugesOf({ program }: Pick<Nodes[number], "program">): string[] {
  return Object.entries(program.metrics?.measures ?? {}).flatMap(([name, { kind }]) =>
    kind === "gauge" ? [name] : [],
  );
}

/**
 * Returns whether a gauge expression may contain this arithmetic operation. Only two are allowed: adding two gauge
 * expressions, and multiplying one by a positive integer.
 */
function isWeightedSum(operation: ExpressionOperation<string>): boolean {
  if (operation.kind !== "binary") return false;
  const numbers = [operation.left, operation.right].flatMap((operand) => literalNumber(operand) ?? []);
  if (operation.operator === "+") return numbers.length === 0;
  return (
    operation.operator === "*" && numbers.length === 1 && Number.isInteger(numbers[0]) && numbers[0]! > 0
  );
}

/** Returns a function that reads the gauge's current value from a cluster. */
export function createGaugeReader(cluster: Cluster, { expression, nodes }: WatchedGauge): () => number {
  let values: ArrayLike<number> = [];
  const watched = cluster.nodes
    .filter(({ name }) => nodes.includes(name))
    .map((node) => {
      const measures = node.program.metrics!.measures;
      const columns = new Map(
        referencesIn(expression)
          .filter((name) => measures[name]?.kind === "gauge")
          .map((name) => [name, Object.keys(measures).indexOf(name)]),
      );
      const environment: Environment<string> = {
        read({ target }) {
          const column = columns.get(target);
          return column === undefined ? 0 : values[column];
        },
      };
      return { node, environment };
    });
  return () => {
    let sum = 0;
    for (const { node, environment } of watched) {
      values = measureNode(node, cluster.nowUs);
      sum += evaluate(expression, environment) as number;
    }
    return sum;
  };
}
