import type { Operation } from "../../history/index.ts";
import type { Interruptible } from "../budget.ts";
import { modelForKey } from "../initial-value.ts";
import { LinearizationSearch } from "./linearization-search.ts";
import type { AnyModel } from "../model.ts";
import type { Partition } from "./partition.ts";
import { toSearchProblem } from "./search-problem.ts";
import { Transitions } from "./transitions.ts";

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

  /** The search, which records how much of the partition is linearizable. Undefined if no search has run. */
  get search(): LinearizationSearch | undefined {
    return this.#search;
  }

  /** Returns the linearization. Requires `wantsOrder` and a `valid` verdict. */
  order(): Operation[] {
    return this.#search?.order() ?? [];
  }
}

/**
 * Creates the transition function for operations on one key. If the model implements `narrow`, it is first restricted
 * to the states that these operations need.
 */
export function createTransitions(operations: readonly Operation[], model: AnyModel): Transitions {
  const keyModel = modelForKey(model, operations[0]?.key);
  return new Transitions(keyModel.narrow?.(operations) ?? keyModel, operations);
}

/**
 * Creates the search for a partition. If the model implements `narrow`, it is first restricted to the states that the
 * partition's operations need.
 */
export function createSearch(partition: Partition, model: AnyModel): LinearizationSearch {
  const keyModel = modelForKey(model, partition.key);
  const narrowed = keyModel.narrow?.([...partition.completed, ...partition.open]) ?? keyModel;
  return new LinearizationSearch(toSearchProblem(partition, narrowed));
}
