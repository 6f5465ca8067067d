import { err, nearestName, ok, type Result } from "../../base/index.ts";
import { measureNode, type Cluster, type ClusterSpec, type Node } from "../../runtime/index.ts";

/** The gauge that a rare-event search tracks: a sum of measures over some nodes. */
export interface WatchedGauge {
  /** Measure names. */
  readonly measures: readonly string[];
  /** Node names. */
  readonly nodes: readonly string[];
}

type Nodes = ClusterSpec["nodes"];

/**
 * Parses a gauge expression such as `queue-length` or `queue-length + active of orders`. Each measure is summed over
 * the system or node named after `of`, or else over all nodes that have it. Returns a sentence on error.
 */
export function parseWatchedGauge(text: string, nodes: Nodes): Result<WatchedGauge, string> {
  const [, wanted = "", owner] = /^(.*?)(?:\s+of\s+(\S+))?$/.exec(text.trim()) ?? [];
  const measures = wanted.split("+").map((name) => name.trim());
  const replicas = nodes.filter(({ kind }) => kind === "replica");
  const owners = Array.from(new Set(replicas.flatMap(({ name, group }) => [group ?? name, name])));
  if (owner !== undefined && !owners.includes(owner))
    return err(formatUnknownName("system or node", owner, owners));
  const named = replicas.filter(
    ({ name, group }) => owner === undefined || name === owner || group === owner,
  );
  const gaugesOf = ({ program }: Nodes[number]): string[] =>
    Object.entries(program.measures ?? {}).flatMap(([name, { kind }]) => (kind === "gauge" ? [name] : []));
  const known = Array.from(new Set(named.flatMap(gaugesOf)));
  const unknownMeasure = measures.find((name) => !known.includes(name));
  if (unknownMeasure !== undefined) return err(formatUnknownName("gauge", unknownMeasure, known));
  const measuredNodes = named.filter((node) => measures.some((name) => gaugesOf(node).includes(name)));
  return ok({ measures, nodes: measuredNodes.map(({ name }) => name) });
}

function formatUnknownName(what: string, name: string, known: readonly string[]): string {
  if (known.length === 0) return `there is no ${what} here`;
  const near = nearestName(name, known);
  return `there is no ${what} "${name}"; ${near === undefined ? `there are ${known.join(", ")}` : `did you mean ${near}?`}`;
}

/** Returns a function that reads the gauge's current value from a cluster. */
export function createGaugeReader(cluster: Cluster, { measures, nodes }: WatchedGauge): () => number {
  const watched = cluster.nodes
    .filter(({ name }) => nodes.includes(name))
    .map((node) => ({
      node,
      columns: measures.flatMap((name) =>
        node.program.measures![name]?.kind === "gauge"
          ? [Object.keys(node.program.measures!).indexOf(name)]
          : [],
      ),
    }));
  const levelOf = (node: Node, columns: readonly number[]): number => {
    const values = measureNode(node, cluster.nowUs);
    let sum = 0;
    for (const column of columns) sum += values[column]!;
    return sum;
  };
  return () => {
    let sum = 0;
    for (const { node, columns } of watched) sum += levelOf(node, columns);
    return sum;
  };
}
