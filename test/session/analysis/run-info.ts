import type { RunInfo } from "../../../src/session/index.ts";

/** Returns the run info for the given nodes. Nodes whose names start with `c` are clients. */
export function infoOf(names: readonly string[], change: Partial<RunInfo> = {}): RunInfo {
  return {
    title: "A run",
    file: "run.yaml",
    concept: "",
    metricNames: [],
    seed: "1",
    engine: "0",
    untilUs: 100,
    nodes: names.map((name) =>
      name.startsWith("c")
        ? { name, kind: "client", program: "p", displayKind: "clients" }
        : { name, kind: "replica", program: "p", displayKind: "store" },
    ),
    positions: {},
    tags: [],
    faults: [],
    params: [],
    assumptions: [],
    keyEvents: [],
    keepRecords: 0,
    keepNotes: 0,
    calls: [],
    ruleTargets: [],
    isCounted: false,
    measures: [],
    claimsElsewhere: [],
    keepHistory: 0,
    canUndo: false,
    isEdited: false,
    branch: 0,
    branches: [],
    keepFrom: 0,
    set: [],
    fileName: "test.yaml",
    canRedo: false,
    text: "",
    command: "",
    ...change,
  };
}
