import { forkList } from "../../base/index.ts";
import type { Cluster, PendingMessage } from "../../runtime/index.ts";
import { NO_NODE, type Trace } from "../../kernel/index.ts";
import type { Scenario } from "../../scenario/index.ts";
import type { FaultSpan, SavedRun } from "../api.ts";

/** The cluster data that an export needs in addition to the trace. */
type ExportedCluster = Pick<
  Cluster,
  "spec" | "nodes" | "tagNames" | "nameOf" | "notes" | "history" | "violations" | "events" | "nowUs"
>;

/** The input to an export: one run, as far as it has been simulated. */
export interface ExportInput {
  /** The cluster's state after the last simulated event. */
  readonly cluster: ExportedCluster;
  /** The trace, recorded at level `full`. */
  readonly trace: Trace;
  /** Messages that were sent but have no record in `trace` yet. */
  readonly pending: readonly PendingMessage[];
  readonly faults: readonly FaultSpan[];
  readonly scenario: Scenario;
  /**
   * The base name for exported files. If the user has edited the scenario, it includes the name of that variant, as in
   * `first-election.crash-n1-at-1-s.yaml`. Default: the scenario's file name.
   */
  readonly fileName?: string;
  readonly seed: string;
  readonly engine: string;
  /** The fingerprint, if the run is complete. */
  readonly fingerprint?: string;
  /**
   * The data for reopening the run in the web app: the original scenario and all of its edited variants (branches).
   * Default: only this run's scenario and seed.
   */
  readonly saved?: SavedRun;
}

/** Returns a snapshot that is unaffected by further simulation. Past data is shared instead of copied. */
export function snapshotOf(exportInput: ExportInput): ExportInput {
  const { cluster, trace } = exportInput;
  const { spec, nodes, tagNames, events, nowUs } = cluster;
  return {
    ...exportInput,
    trace: trace.fork(),
    cluster: {
      spec,
      nodes,
      tagNames,
      nameOf: (id) => cluster.nameOf(id),
      notes: forkList(cluster.notes),
      history: forkList(cluster.history),
      violations: cluster.violations.slice(),
      events,
      nowUs,
    },
  };
}

/** Returns the data needed to reopen the run, which is embedded in every format that allows it. */
export function savedRunOf(exportInput: ExportInput): SavedRun {
  const { scenario, seed, engine, fingerprint } = exportInput;
  return (
    exportInput.saved ?? {
      lightcone: "run",
      version: 1,
      engine,
      file: scenario.file,
      text: scenario.text,
      seed,
      set: [],
      branches: [],
      shown: 0,
      ...(fingerprint === undefined ? {} : { fingerprint }),
    }
  );
}

export function nodeName({ cluster }: ExportInput, node: number): string {
  return node === NO_NODE ? "" : cluster.nameOf(node);
}
