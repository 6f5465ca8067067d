import type { Budget } from "../budget.ts";
import type { Operation } from "../../history/index.ts";
import {
  CycleSearchBuffers,
  findCycle,
  isLongFork,
  classifyCycleInHistory,
  type CycleForm,
} from "./cycles.ts";
import { buildGraph, wholeLayout, type DependencyGraph } from "./dependencies.ts";
import { findComponents, KIND } from "./graph.ts";
import { Occurrence, type Inference } from "./inference.ts";
import type { CheckState } from "./levels.ts";

const { ww, wr, rw, gate } = KIND;

/**
 * The cycle patterns to search for, most severe first. In Adya's terms, they are:
 *
 * 1. G0: only ww edges.
 * 2. G1c: ww and wr edges.
 * 3. G-single: exactly one rw edge.
 * 4. G-nonadjacent: several rw edges, no two of them adjacent.
 * 5. G2-item: any other cycle with rw edges.
 *
 * A pattern is skipped if an anomaly listed in its `skipsWith` was already found in the same strongly connected
 * component.
 */
const FORMS: readonly (CycleForm & { readonly skipsWith?: readonly string[] })[] = [
  { first: ww, rest: ww },
  { first: wr, rest: ww | wr },
  { first: rw, rest: ww | wr },
  { first: rw, rest: ww | wr | rw, requiresNonadjacentRw: true, skipsWith: ["G-single"] },
  { first: rw, rest: ww | wr | rw, skipsWith: ["G-single", "G-nonadjacent"] },
];

/**
 * The maximum number of strongly connected components to examine. Further components tend to repeat the same anomalies.
 */
const MAX_COMPONENTS = 10_000;

/** The anomalies in a history and, where known, their locations. */
export interface Anomalies {
  readonly names: ReadonlySet<string>;
  readonly occurrences: readonly Occurrence[];
}

/**
 * Returns the anomalies that the checks have found so far, plus the cycles of the dependency graph. The cycle search is
 * skipped if `isAcyclic` is true.
 */
export function listAnomalies({ inference, budget, anomalies }: CheckState, isAcyclic: boolean): Anomalies {
  const occurrences = [
    ...inference.findings.map(({ occurrence }) => occurrence),
    ...(isAcyclic ? [] : findAnomalies(inference, budget)),
  ];
  return { names: new Set([...anomalies, ...occurrences.map(({ name }) => name)]), occurrences };
}

/**
 * Finds the anomalies in the graph of known dependencies, classified as in Elle. It searches in three passes:
 *
 * 1. Cycles of data dependencies.
 * 2. Cycles that need process order.
 * 3. Cycles that need real-time order.
 *
 * Each pass skips strongly connected components in which an earlier pass found a cycle. The result may be incomplete if
 * the budget is exhausted.
 */
function findAnomalies(inference: Inference, budget: Budget): Occurrence[] {
  const classifier = new AnomalyClassifier(inference, budget);
  for (const { key, readers } of inference.versions) {
    const readerWriters = writersAmong(inference, key, readers);
    if (readerWriters.length > 1) classifier.add("lost-update", readerWriters[0]!);
  }
  classifier.classifyCycles();
  return classifier.found;
}

/** Returns two transactions that read the same version of a key and both wrote that key. */
export function findLostUpdate(inference: Inference): [number, number] | undefined {
  for (const { key, readers } of inference.versions) {
    const readerWriters = writersAmong(inference, key, readers);
    if (readerWriters.length > 1) return [readerWriters[0]!, readerWriters[1]!];
  }
  return undefined;
}

function writersAmong({ writes }: Inference, key: number, readers: readonly number[]): readonly number[] {
  return readers.length < 2
    ? []
    : readers.filter((reader) => writes[reader]!.some((version) => version.key === key));
}

class AnomalyClassifier {
  readonly #inference: Inference;
  readonly #budget: Budget;
  readonly #built: DependencyGraph;
  readonly #buffers: CycleSearchBuffers;
  /**
   * A component ID for each node, in the form that `findCycle` expects. The nodes of the strongly connected component
   * being searched have ID 0 and all others have -1, which confines the search to that component.
   */
  readonly #within: Int32Array;
  readonly #found = new Map<string, Occurrence>();

  constructor(inference: Inference, budget: Budget) {
    this.#inference = inference;
    this.#budget = budget;
    const layout = wholeLayout(inference.transactions.length);
    this.#built = buildGraph(inference, { layout, time: "real-time" });
    this.#buffers = new CycleSearchBuffers(this.#built.graph);
    this.#within = new Int32Array(this.#built.graph.nodes).fill(-1);
  }

  get found(): Occurrence[] {
    return Array.from(this.#found.values());
  }

  add(name: string, transaction: number): void {
    const operation: Operation = this.#inference.transactions[transaction]!;
    const known = this.#found.get(name);
    if (known === undefined) this.#found.set(name, new Occurrence(name, operation));
    else known.add(operation);
  }

  classifyCycles(): void {
    const { graph } = this.#built;
    const tainted = new Uint8Array(graph.nodes);
    for (const extra of [0, KIND.process, KIND.realTime | KIND.process]) {
      const { cyclic } = findComponents(graph, ww | wr | rw | gate | extra);
      for (const component of cyclic.slice(0, MAX_COMPONENTS)) {
        const isNew = component.every((node) => tainted[node] === 0);
        for (const node of component) tainted[node] = 1;
        if (isNew && this.#budget.exceeded === undefined) this.#classifyCyclesIn(component, extra);
      }
    }
  }

  #classifyCyclesIn(component: readonly number[], extra: number): void {
    const firstByAnomaly = new Map<string, number>();
    for (const node of component) this.#within[node] = 0;
    for (const form of FORMS) {
      if (
        form.skipsWith?.some((name) => [...firstByAnomaly.keys()].some((one) => one.startsWith(name))) ===
        true
      )
        continue;
      const wanted = { ...form, rest: form.rest | extra };
      const cycle = findCycle(this.#built, component, this.#within, wanted, this.#buffers);
      this.#budget.spend(component.length);
      if (cycle === undefined) continue;
      const first = cycle.reduce((min, { from }) => Math.min(min, from), Infinity);
      firstByAnomaly.set(classifyCycleInHistory(this.#inference, cycle), first);
      if (isLongFork(cycle)) firstByAnomaly.set("long-fork", first);
    }
    for (const node of component) this.#within[node] = -1;
    for (const [name, first] of firstByAnomaly) this.add(name, first);
  }
}
