import {
  describeValue,
  type AnyModel,
  type Initial,
  type LevelsReport,
  type LevelWitness,
} from "../checkers/index.ts";
import type { LocatedEntry, Operation, Value } from "../history/index.ts";
import type { JudgedLevel, JudgedWitness, RightAnswer, WitnessOperation } from "./judgement.ts";
import { findNeighbours } from "./neighbours.ts";
import { sharedObjects } from "./objects-of.ts";
import { placeOperation } from "./place-operations.ts";
import { findRightAnswers, onlyWriting, type FoundAnswer } from "./expected-values.ts";

interface Judged {
  readonly operations: readonly Operation[];
  readonly entries: readonly LocatedEntry[];
  readonly model: AnyModel;
  readonly initial: Initial;
  readonly shouldStop: (() => boolean) | undefined;
}

/** Adds source locations and expected read results to the witness of each level. */
export function placeLevels({ results }: LevelsReport, judged: Judged): Record<string, JudgedLevel> {
  // Cache by witness, because a derived level reuses the witness of the level that it follows.
  const placed = new Map<LevelWitness, readonly WitnessOperation[]>();
  const placeWitness = (level: string, witness: LevelWitness, isToldElsewhere: boolean): JudgedWitness => {
    const operations = placed.get(witness) ?? placeOperations(level, witness, judged);
    placed.set(witness, operations);
    if (isToldElsewhere) return { ...witness, operations };
    const near = findNeighbours(witness.operations, judged.operations);
    const objects = sharedObjects(witness.operations);
    return {
      ...witness,
      operations,
      around: near.map((one) => placeOperation(one, judged.entries, objects)),
    };
  };
  return Object.fromEntries(
    Object.entries(results).map(([name, { witness, ...rest }]) => {
      if (witness === undefined) return [name, rest];
      const { follows } = rest;
      const isToldElsewhere = follows !== undefined && results[follows] !== undefined;
      return [name, { ...rest, witness: placeWitness(follows ?? name, witness, isToldElsewhere) }];
    }),
  );
}

function placeOperations(level: string, witness: LevelWitness, judged: Judged): WitnessOperation[] {
  const answers = findRightAnswers({ level, witness, ...judged });
  const objects = sharedObjects(witness.operations);
  return witness.operations.map((operation) => {
    const expected = answers.get(operation)?.map((answer) => placeAnswer(answer, judged.entries));
    return {
      ...operation,
      ...placeOperation(operation, judged.entries, objects),
      ...(expected === undefined ? {} : { expected }),
    };
  });
}

function placeAnswer(answer: FoundAnswer, entries: readonly LocatedEntry[]): RightAnswer {
  const { key, after, isGiven, isRule } = answer;
  return {
    ...(key === undefined ? {} : { key }),
    text: tellAnswer(answer),
    ...(isGiven === undefined ? {} : { isGiven }),
    ...(isRule === undefined ? {} : { isRule }),
    ...(after === undefined
      ? {}
      : { after: placeOperation(key === undefined ? after : onlyWriting(after, key), entries) }),
  };
}

/** Maximum number of list elements to show. The last ones are shown, because the latest appends matter most. */
const MOST_ELEMENTS = 6;

function tellAnswer({ value, isList, text }: FoundAnswer): string {
  if (text !== undefined) return text;
  const list = value as readonly Value[];
  if (!isList || list.length <= MOST_ELEMENTS) return describeValue(value);
  return `[…, ${list.slice(-MOST_ELEMENTS).map(describeValue).join(", ")}]`;
}
