import { Cluster } from "../../src/runtime/index.ts";
import { programs } from "../../src/scenario/index.ts";

/**
 * Runs a registered program on `count` nodes, named n1, n2 and so on, until `untilUs`. Network and fsync latency are 5
 * ms.
 */
export function runCluster(name: string, options: unknown, count: number, untilUs: number): Cluster {
  const { program, options: schema } = programs[name]!;
  const latency = { kind: "constant", us: 5_000 } as const;
  const none = { loss: 0, duplicate: 0, reorder: 0, reorderDelay: latency, fifo: false };
  const cluster = Cluster.create(
    {
      nodes: Array.from({ length: count }, (_, index) => ({
        name: `n${index + 1}`,
        kind: "replica" as const,
        program,
        options: schema.parse(options),
      })),
      network: { defaults: { latency, ...none }, overrides: [] },
      disk: { fsyncLatency: latency },
      faults: [],
      invariants: (program.safety?.invariants ?? []).map((invariant) => `${name}/${invariant.name}`),
      untilUs,
    },
    "1",
    "full",
  );
  cluster.run(Infinity);
  return cluster;
}
