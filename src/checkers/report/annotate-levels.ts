import {
  describeValue,
  type AnyModel,
  type Initial,
  type LevelsReport,
  type LevelWitness,
} from "../index.ts";
import type { LocatedEntry, Operation, Value } from "../../history/index.ts";
import type { ExpectedReadResult, ReportedLevel, ReportedWitness, WitnessOperation } from "./check-report.ts";
import { locateOperation, objectsOf, sharedObjects } from "./locate-operation.ts";
import { findExpectedValues, restrictToKeyWrites, type ExpectedValueCandidate } from "./expected-values.ts";

interface CheckedHistory {
  readonly operations: readonly Operation[];
  readonly entries: readonly LocatedEntry[];
  readonly model: AnyModel;
  readonly initial: Initial;
  readonly shouldStop: (() => boolean) | undefined;
}

/** Adds source locations and expected read results to the witness of each level. */
export function annotateLevels(
  { results }: LevelsReport,
  checked: CheckedHistory,
): Record<string, ReportedLevel> {
  // Cache by witness, because a level whose verdict was inferred from another level reuses that level's witness.
  const annotated = new Map<LevelWitness, readonly WitnessOperation[]>();
  const annotateWitness = (
    level: string,
    witness: LevelWitness,
    isReportedElsewhere: boolean,
  ): ReportedWitness => {
    const operations = annotated.get(witness) ?? annotateOperations(level, witness, checked);
    annotated.set(witness, operations);
    if (isReportedElsewhere) return { ...witness, operations };
    const near = findNeighborOperations(witness.operations, checked.operations);
    const objects = sharedObjects(witness.operations);
    return {
      ...witness,
      operations,
      around: near.map((one) => locateOperation(one, checked.entries, objects)),
    };
  };
  return Object.fromEntries(
    Object.entries(results).map(([name, { witness, ...rest }]) => {
      if (witness === undefined) return [name, rest];
      const { follows } = rest;
      const isReportedElsewhere = follows !== undefined && results[follows] !== undefined;
      return [name, { ...rest, witness: annotateWitness(follows ?? name, witness, isReportedElsewhere) }];
    }),
  );
}

function annotateOperations(
  level: string,
  witness: LevelWitness,
  checked: CheckedHistory,
): WitnessOperation[] {
  const candidates = findExpectedValues({ level, witness, ...checked });
  const objects = sharedObjects(witness.operations);
  return witness.operations.map((operation) => {
    const expected = candidates
      .get(operation)
      ?.map((candidate) => toExpectedResult(candidate, checked.entries));
    return {
      ...operation,
      ...locateOperation(operation, checked.entries, objects),
      ...(expected === undefined ? {} : { expected }),
    };
  });
}

function toExpectedResult(
  candidate: ExpectedValueCandidate,
  entries: readonly LocatedEntry[],
): ExpectedReadResult {
  const { key, after, isGiven, isRule } = candidate;
  return {
    ...(key === undefined ? {} : { key }),
    text: formatCandidate(candidate),
    ...(isGiven === undefined ? {} : { isGiven }),
    ...(isRule === undefined ? {} : { isRule }),
    ...(after === undefined
      ? {}
      : { after: locateOperation(key === undefined ? after : restrictToKeyWrites(after, key), entries) }),
  };
}

/** Maximum number of list elements to show. The last ones are shown, because the latest appends matter most. */
const MAX_SHOWN_ELEMENTS = 6;

function formatCandidate({ value, isList, text }: ExpectedValueCandidate): string {
  if (text !== undefined) return text;
  const list = value as readonly Value[];
  if (!isList || list.length <= MAX_SHOWN_ELEMENTS) return describeValue(value);
  return `[…, ${list.slice(-MAX_SHOWN_ELEMENTS).map(describeValue).join(", ")}]`;
}

/** Maximum number of context operations to display with a witness. */
const MAX_NEIGHBORS = 60;
/** Number of operations to scan in each direction from a witness operation. */
const SEARCH_RADIUS = 2_000;

/**
 * Returns nearby operations on the same objects as a witness, in invocation order. Scans outward from each witness
 * operation in turn until it has found enough.
 */
function findNeighborOperations(
  witness: readonly Operation[],
  operations: readonly Operation[],
): readonly Operation[] {
  const keys = new Set(witness.flatMap(objectsOf));
  const found = new Set(witness.map(({ index }) => index));
  const limit = found.size + MAX_NEIGHBORS;
  // To bound the work, look for nearby operations only around the witness's last operations. A witness that was not
  // minimized can be the whole history.
  const origins = witness.slice(-MAX_NEIGHBORS);
  for (let step = 1; step <= SEARCH_RADIUS && found.size < limit; step++) {
    for (const { index } of origins) {
      for (const near of [operations[index - step], operations[index + step]]) {
        if (near !== undefined && found.size < limit && objectsOf(near).some((key) => keys.has(key)))
          found.add(near.index);
      }
    }
  }
  for (const { index } of witness) found.delete(index);
  return Array.from(found)
    .sort((a, b) => a - b)
    .map((index) => operations[index]!);
}
