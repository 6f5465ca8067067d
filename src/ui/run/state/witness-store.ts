import { create } from "zustand";
import type { RunData } from "../../../session/index.ts";
import { runNow } from "./run-store.ts";

/**
 * The operations of the witness (the evidence for a verdict) that is selected on the map of consistency models. They
 * are highlighted in every view that shows operations.
 */
interface ShownWitness {
  readonly data: RunData | undefined;
  readonly operations: ReadonlySet<number>;
}

const none: ReadonlySet<number> = new Set();

export const useShownWitness = create<ShownWitness>(() => ({ data: undefined, operations: none }));

export function showWitness(operations: readonly number[]): void {
  useShownWitness.setState({ data: runNow().data, operations: new Set(operations) });
}

/**
 * Returns the witness operations if they belong to `run`, and an empty set otherwise, since operation indices are
 * specific to a run.
 */
export function witnessIn({ data, operations }: ShownWitness, run: RunData | undefined): ReadonlySet<number> {
  return data === run ? operations : none;
}
