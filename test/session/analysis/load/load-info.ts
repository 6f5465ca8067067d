import type { CallGroup } from "../../../../src/session/analysis/load/call-graph.ts";
import type { NodeInfo, RunInfo } from "../../../../src/session/index.ts";
import { cacheMeasures } from "../../../../src/services/cache/measures.ts";
import { queueMeasures } from "../../../../src/services/queue/measures.ts";
import { streamMeasures } from "../../../../src/services/stream/measures.ts";
import { infoOf } from "../run-info.ts";

const MEASURES = [
  "arrived",
  "offered",
  "offered-retries",
  "served",
  "queue-length",
  "queued",
  "in-flight",
  "active",
  "concurrency",
  "busy-slot-time",
  "in-flight-time",
  "departed",
  "residence-time",
];

const CLIENT_MEASURES = [
  "started",
  "ok",
  "failed",
  "unknown",
  "attempts",
  "resent",
  "completed-attempts",
  "load",
  "queue-time",
  "late",
  "network-time",
];

export const CLOSED_LOOP = { fromUs: 0, untilUs: undefined, rate: undefined };

export interface TestGroup {
  readonly name: string;
  readonly kind: CallGroup["kind"];
  readonly nodes?: number;
  readonly calls?: readonly string[];
}

/** Returns the run info for the given groups. */
export function loadInfo(groups: readonly TestGroup[], change: Partial<RunInfo> = {}): RunInfo {
  const nodes = groups.flatMap(({ name, kind, nodes: count = 1, calls = [] }) =>
    Array.from({ length: count }, (_, index): NodeInfo => {
      const common = { name: `${name}${index + 1}`, program: kind, displayKind: kind, group: name };
      return kind === "clients"
        ? {
            ...common,
            kind: "client",
            load: CLOSED_LOOP,
            ...(calls[0] === undefined ? {} : { calls: calls[0] }),
          }
        : { ...common, kind: "replica" };
    }),
  );
  const measures = nodes.flatMap(({ program }, node) => measuresOf(program).map((name) => ({ node, name })));
  const calls = groups.flatMap(({ name, calls: all = [] }) => all.map((to) => ({ from: name, to })));
  return infoOf([], { nodes, measures, calls, untilUs: 10_000_000, ...change });
}

function measuresOf(program: string): typeof MEASURES {
  const measures = OWN_MEASURES[program];
  if (measures !== undefined) return Object.keys(measures);
  return program === "service" ? MEASURES : program === "clients" ? CLIENT_MEASURES : [];
}

/** The engine's own measure definitions, so that a name that exists only in the UI has no data. */
const OWN_MEASURES: Readonly<Record<string, object>> = {
  cache: cacheMeasures,
  queue: { ...queueMeasures, offered: { kind: "counter" }, queued: { kind: "gauge" } },
  stream: { ...streamMeasures, offered: { kind: "counter" }, queued: { kind: "gauge" } },
};

/** Returns ten samples per second. `valueOf` gives the value of a node's measure in a row. */
export function samplesOf(
  { measures }: RunInfo,
  rows: number,
  valueOf: (node: number, name: string, row: number) => number,
): { readonly timesUs: Float64Array; readonly values: Float64Array } {
  const values = Array.from({ length: rows }, (_, row) =>
    measures.map(({ node, name }) => valueOf(node, name, row)),
  );
  return {
    timesUs: Float64Array.from(values, (_, row) => (row + 1) * 100_000),
    values: Float64Array.from(values.flat()),
  };
}
