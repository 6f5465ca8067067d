import { formatTime } from "../../../../base/index.ts";
import type { LevelWitness } from "../../../../checkers/index.ts";
import { writeJsonLines } from "../../../../history/index.ts";
import { formatClientOperation, type Operation, type RunData } from "../../../../session/index.ts";
import { formatRelation } from "../relation-labels.ts";
import type { WitnessBar, WitnessJoin } from "./witness-layout.ts";

/** A witness resolved to the operations of the current run. */
export interface ResolvedWitness {
  readonly operations: readonly Operation[];
  readonly relations: LevelWitness["relations"];
  readonly pattern?: string | undefined;
  /** Operation with the anomalous result. Undefined if no operation succeeded. */
  readonly culprit: Operation | undefined;
  readonly keys: number;
}

/** Resolves a checker's witness to the operations of a run. */
export function resolveWitness(witness: LevelWitness, data: RunData): ResolvedWitness {
  const operations = witness.operations.flatMap(
    ({ invokeEntry }) => data.operations.ofEntry(invokeEntry) ?? [],
  );

  // Relations refer to operations by index, so drop them if any operation is missing.
  const relations = operations.length === witness.operations.length ? witness.relations : [];
  const culprit = culpritOf(operations, relations);
  const keys = operations.flatMap(({ f, key, input }) =>
    f === "txn" && Array.isArray(input)
      ? input.map((step: unknown) => (Array.isArray(step) ? String(step[1]) : ""))
      : [key],
  );
  return { operations, relations, pattern: witness.pattern, culprit, keys: new Set(keys).size };
}

/**
 * Returns the operation to highlight as the cause of a consistency violation.
 *
 * `relations` are ordering edges between the operations, such as "reads from". The result is the successful operation
 * with the most incoming edges. In a tie, as in a cycle, the operation that completed last wins.
 */
function culpritOf(
  operations: readonly Operation[],
  relations: LevelWitness["relations"],
): Operation | undefined {
  const predecessorCount = (operation: Operation): number =>
    relations.filter(({ to }) => operations[to] === operation).length;
  return operations
    .filter(({ outcome }) => outcome === "ok")
    .toSorted((a, b) => predecessorCount(b) - predecessorCount(a) || b.completeUs - a.completeUs)[0];
}

/** Serializes the witness as a JSON Lines history for `lightcone check`. */
export function witnessLines({ operations }: ResolvedWitness, data: RunData): string {
  const entries = operations.flatMap(({ invokeEntry, completeEntry }) => [invokeEntry, completeEntry]);
  const inOrder = entries.filter((entry) => entry >= 0).sort((a, b) => a - b);
  return writeJsonLines(inOrder.flatMap((entry) => data.history.at(entry) ?? []));
}

/** Maximum number of bars in a drawing. */
const MAX_BARS = 10;

/** Returns the last `MAX_BARS` operations and the relations between them. */
export function drawnPart({ operations, relations }: ResolvedWitness): {
  readonly shown: readonly Operation[];
  readonly joins: readonly WitnessJoin[];
} {
  const first = Math.max(0, operations.length - MAX_BARS);
  const shown = operations.slice(first);
  const reindexed = relations.map(({ from, to, kind }) => ({ from: from - first, to: to - first, kind }));
  const visible = reindexed.filter(({ from, to }) => from >= 0 && to >= 0);
  // If A ends before B ends, and both end before C starts, then "B ended before C" implies "A ended before C".
  const isImplied = ({ from, to, kind }: (typeof visible)[number]): boolean =>
    kind === "real time" &&
    visible.some(
      (other) =>
        other.kind === kind && other.to === to && shown[other.from]!.completeUs > shown[from]!.completeUs,
    );
  const joins = visible
    .filter((relation) => !isImplied(relation))
    .map(({ from, to, kind }): WitnessJoin => {
      const isBracket = kind === "real time";
      const label = isBracket
        ? `ended ${formatTime(shown[to]!.invokeUs - shown[from]!.completeUs)} before`
        : formatRelation(kind);
      return { from, to, label, isBracket };
    });
  return { shown, joins };
}

export function barOf(operation: Operation, caller: string): WitnessBar {
  const { outcome, invokeUs, completeUs } = operation;
  const isKnown = outcome === "ok" || outcome === "fail";
  const suffix = outcome === "fail" ? ": fail" : isKnown ? "" : ": unknown";
  return {
    caller,
    label: formatClientOperation(operation, outcome) + suffix,
    fromUs: invokeUs,
    endUs: isKnown ? completeUs : Infinity,
  };
}
