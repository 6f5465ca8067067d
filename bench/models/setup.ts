import type { ClusterSpec, LinkSpec, NodeSpec, Program } from "../../src/runtime/index.ts";
import { parseDistribution, type Distribution } from "../../src/kernel/index.ts";

export function distribution(text: string): Distribution {
  const parsed = parseDistribution(text);
  if (!parsed.ok) throw new Error(parsed.error.problem);
  return parsed.value;
}

/** Creates a node spec, erasing the program's state and message types. */
export function node<S, M extends { readonly kind: string }, O>(
  name: string,
  program: Program<S, M, O>,
  options: O,
  kind: NodeSpec["kind"] = "replica",
): NodeSpec {
  return { name, kind, program, options };
}

/** Creates a cluster spec whose links have latency but no loss, duplication or injected reordering. */
export function clusterOf(nodes: readonly NodeSpec[], latency: Distribution): ClusterSpec {
  const defaults: LinkSpec = {
    latency,
    loss: 0,
    duplicate: 0,
    reorder: 0,
    reorderDelay: distribution("0"),
    fifo: false,
  };
  return {
    nodes,
    network: { defaults, overrides: [] },
    disk: { fsyncLatency: distribution("1ms") },
    faults: [],
    invariants: [],
    untilUs: Number.MAX_SAFE_INTEGER,
  };
}
