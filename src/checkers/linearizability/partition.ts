import { isObservedMismatch, type Operation } from "../../history/index.ts";
import type { AnyModel } from "../model.ts";
import type { Interruptible } from "../budget.ts";
import { modelForKey } from "../initial-value.ts";
import { LinearizationSearch } from "./linearization-search.ts";
import { toSearchProblem } from "./search-problem.ts";
import { Transitions } from "./transitions.ts";

/**
 * The operations on one key. A history is linearizable if and only if its subhistory on each key is (locality: Herlihy
 * & Wing 1990, theorem 1; P-compositionality: Horn & Kroening 2015), so keys are checked independently.
 *
 * `completed` and `open` omit operations that impose no constraint: definite failures, indeterminate reads, and
 * indeterminate operations that the model proves irrelevant to any linearization.
 */
export interface Partition {
  /** Undefined for operations without a key. */
  readonly key: string | undefined;
  /** All operations on the key, including those that the linearization search ignores, such as failed writes. */
  readonly operations: readonly Operation[];
  /** The completed operations, in completion order. */
  readonly completed: readonly Operation[];
  /**
   * The indeterminate operations, in invocation order. Each may take effect at any time after its invocation, or never.
   */
  readonly open: readonly Operation[];
}

/** Splits a history by key, in order of each key's first appearance. */
export function partitionByKey(operations: readonly Operation[], model: AnyModel): Partition[] {
  const byKey = new Map<string | undefined, Operation[]>();
  for (const operation of operations) {
    const group = byKey.get(operation.key);
    if (group === undefined) byKey.set(operation.key, [operation]);
    else group.push(operation);
  }
  return Array.from(byKey, ([key, group]) => toPartition(key, group, model));
}

/** Builds a partition from operations that all have the same key. */
export function toPartition(
  key: string | undefined,
  operations: readonly Operation[],
  model: AnyModel,
): Partition {
  const completed = operations.filter(
    (operation) => operation.type === "ok" || isObservedMismatch(operation),
  );
  const unknown = operations.filter((operation) => operation.type === "info" && !model.isObserver(operation));
  const isUseful = unknown.length === 0 ? undefined : model.findUseful?.([...completed, ...unknown]);
  return {
    key,
    operations,
    completed: completed.sort((a, b) => a.completeEntry - b.completeEntry),
    open: isUseful === undefined ? unknown : unknown.filter(isUseful),
  };
}

/**
 * Returns the operations of the history truncated to its first `entries` entries. Later invocations are dropped, and
 * operations that complete later become indeterminate (`info`).
 */
export function historyPrefix(operations: readonly Operation[], entries: number): Operation[] {
  const result: Operation[] = [];
  for (const operation of operations) {
    if (operation.invokeEntry >= entries) continue;
    result.push(operation.completeEntry < entries ? operation : reopen(operation));
  }
  return result;
}

function reopen(operation: Operation): Operation {
  const { error: _, completeUs: __, ...rest } = operation;
  return { ...rest, type: "info", output: null, completeEntry: -1 };
}

/** Checks one partition, using the model's fast decision procedure if it applies and a search otherwise. */
export class PartitionCheck implements Interruptible<"valid" | "invalid"> {
  readonly partition: Partition;
  readonly #model: AnyModel;
  readonly #wantsOrder: boolean;
  #search: LinearizationSearch | undefined;
  #decisionSteps = 0;
  /** Whether the verdict is known. */
  isDone = false;

  /** @param wantsOrder - Whether to always search, so that a linearization is available. */
  constructor(partition: Partition, model: AnyModel, wantsOrder: boolean) {
    this.partition = partition;
    this.#model = modelForKey(model, partition.key);
    this.#wantsOrder = wantsOrder;
  }

  get steps(): number {
    return this.#decisionSteps + (this.#search?.steps ?? 0);
  }

  get bytes(): number {
    return this.#search?.bytes ?? 0;
  }

  run(steps: number): "valid" | "invalid" | "running" {
    if (this.#search === undefined) {
      const decide = this.#wantsOrder ? undefined : this.#model.decide?.(this.partition.operations);
      const isLinearizable = decide?.(Infinity);
      if (isLinearizable !== undefined) {
        this.#decisionSteps = this.partition.operations.length;
        this.isDone = true;
        return isLinearizable ? "valid" : "invalid";
      }
      this.#search = createSearch(this.partition, this.#model);
    }
    const result = this.#search.run(steps);
    this.isDone = result !== "running";
    return result === "running" ? result : result === "found" ? "valid" : "invalid";
  }

  /**
   * The search for a linearization of this key's operations. After a failure, it shows how far into the history a valid
   * order exists. Undefined before `run` is called, or if the model reached a verdict without searching.
   */
  get search(): LinearizationSearch | undefined {
    return this.#search;
  }

  /** Returns the linearization. Requires `wantsOrder` and a `valid` verdict. */
  order(): Operation[] {
    return this.#search?.order() ?? [];
  }
}

/**
 * Creates the state transition function for the operations on one key. For speed, it uses a simplified model if one is
 * available (`Model.narrow`). For example, a register can treat all values that are never read as a single state.
 */
export function createTransitions(operations: readonly Operation[], model: AnyModel): Transitions {
  const keyModel = modelForKey(model, operations[0]?.key);
  return new Transitions(keyModel.narrow?.(operations) ?? keyModel, operations);
}

/**
 * Creates the search for a linearization of one key's operations. For speed, it uses a simplified model if one is
 * available (`Model.narrow`), which merges states that these operations cannot tell apart.
 */
export function createSearch(partition: Partition, model: AnyModel): LinearizationSearch {
  const keyModel = modelForKey(model, partition.key);
  const narrowed = keyModel.narrow?.([...partition.completed, ...partition.open]) ?? keyModel;
  return new LinearizationSearch(toSearchProblem(partition, narrowed));
}
