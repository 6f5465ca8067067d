import { forkList } from "../../base/index.ts";
import type { Cluster, PendingMessage } from "../../runtime/index.ts";
import { NO_NODE, type Trace } from "../../kernel/index.ts";
import type { Scenario } from "../../scenario/index.ts";
import type { FaultSpan, SavedRun } from "../api.ts";

/** The facts of a cluster that an export has besides the trace. */
type ExportedCluster = Pick<
  Cluster,
  "nodes" | "tagNames" | "nameOf" | "notes" | "history" | "violations" | "events" | "nowUs"
>;

/** The source of an export: one run, as far as it is computed. */
export interface ExportFacts {
  /** At the end of what is computed. */
  readonly cluster: ExportedCluster;
  /** Level `full`. */
  readonly trace: Trace;
  /** Messages that were sent but have no record in `trace` yet. */
  readonly pending: readonly PendingMessage[];
  readonly faults: readonly FaultSpan[];
  readonly scenario: Scenario;
  /** The name of the run's files, before the seed: for an edited run it has the branch. The scenario's when left out. */
  readonly fileName?: string;
  readonly seed: string;
  readonly engine: string;
  /** Of the run computed to its end. */
  readonly fingerprint?: string;
  /** The tree of branches that the run belongs to; left out, the run alone. */
  readonly saved?: SavedRun;
}

/** The run as it stands now, whatever is computed of it meanwhile; shares all that is past. */
export function snapshotOf(facts: ExportFacts): ExportFacts {
  const { cluster, trace } = facts;
  const { nodes, tagNames, events, nowUs } = cluster;
  return {
    ...facts,
    trace: trace.fork(),
    cluster: {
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

/** The data that reopen this run: part of every format that has room for them. */
export function savedRunOf(facts: ExportFacts): SavedRun {
  const { scenario, seed, engine, fingerprint } = facts;
  return (
    facts.saved ?? {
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

export function nodeName({ cluster }: ExportFacts, node: number): string {
  return node === NO_NODE ? "" : cluster.nameOf(node);
}
