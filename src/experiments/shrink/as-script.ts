import { formatDuration, valuesOf, withoutKeys } from "../../base/index.ts";
import type { Run } from "../../scenario/index.ts";
import type { RawScenario } from "../fuzz/fuzz-target.ts";

/** Workload settings that generate random operations. */
const GENERATOR_KEYS = [
  "rate",
  "arrivals",
  "thinkTime",
  "mix",
  "keys",
  "keyDistribution",
  "from",
  "until",
  "maxOperations",
];

/**
 * Replaces the random workload with a script of the operations that the run started, so that they can be removed
 * individually. Returns undefined if there is no random workload.
 *
 * The scripted run may behave differently. A random workload can choose an operation's arguments based on the responses
 * to earlier operations, whereas the script always sends the same arguments.
 */
export function asScript(data: RawScenario, cluster: ScriptedRun): RawScenario | undefined {
  const workload = data["workload"] as RawScenario | undefined;
  if (workload === undefined || !("rate" in workload || "thinkTime" in workload)) return undefined;
  const script = valuesOf(cluster.history)
    .filter(({ type }) => type === "invoke")
    .map(({ timeUs, node, f, key, value }) => ({
      at: formatDuration(timeUs),
      client: cluster.nameOf(node),
      ...toScriptEntry(f, key ?? "", value),
    }));
  return { ...data, workload: { ...withoutKeys(workload, GENERATOR_KEYS), script } };
}

type ScriptedRun = Pick<Run["cluster"], "history" | "nameOf">;

/** Converts an invocation into a script entry, such as `{ write: [x, 3] }`. */
function toScriptEntry(f: string, key: string, value: unknown): RawScenario {
  if (f === "txn")
    return { txn: (value as readonly (readonly unknown[])[]).map((step) => withoutNull(step)) };
  const rest = Array.isArray(value) ? (value as readonly unknown[]) : value === null ? [] : [value];
  return { [f]: rest.length === 0 ? key : [key, ...rest] };
}

function withoutNull(step: readonly unknown[]): readonly unknown[] {
  return step.filter((part) => part !== null);
}
