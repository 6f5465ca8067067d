import { formatDuration, valuesOf } from "../../base/index.ts";
import type { Run } from "../../scenario/index.ts";
import { except, type DocumentData } from "../fuzz/subject.ts";

/** Settings by which a workload draws operations. */
const DRAWING = [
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
 * The document with the operations that its run began spelt out, so that single ones can be left out. Undefined where there are none
 * to spell out. Its run may be another: values that were drawn for an answer are now given.
 */
export function asScript(data: DocumentData, cluster: ScriptedRun): DocumentData | undefined {
  const workload = data["workload"] as DocumentData | undefined;
  if (workload === undefined || !("rate" in workload || "thinkTime" in workload)) return undefined;
  const script = valuesOf(cluster.history)
    .filter(({ type }) => type === "invoke")
    .map(({ timeUs, node, f, key, value }) => ({
      at: formatDuration(timeUs),
      client: cluster.nameOf(node),
      ...toForm(f, key ?? "", value),
    }));
  return { ...data, workload: { ...except(workload, DRAWING), script } };
}

type ScriptedRun = Pick<Run["cluster"], "history" | "nameOf">;

/** `{ write: [x, 3] }`: the inverse of what workloads do with the entries of a script. */
function toForm(f: string, key: string, value: unknown): DocumentData {
  if (f === "txn")
    return { txn: (value as readonly (readonly unknown[])[]).map((step) => withoutNull(step)) };
  const rest = Array.isArray(value) ? (value as readonly unknown[]) : value === null ? [] : [value];
  return { [f]: rest.length === 0 ? key : [key, ...rest] };
}

function withoutNull(step: readonly unknown[]): readonly unknown[] {
  return step.filter((part) => part !== null);
}
