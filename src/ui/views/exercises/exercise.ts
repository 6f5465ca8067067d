import type { Prediction } from "../../shared/catalog/scenarios.ts";
import { multiPaxos, raft } from "./consensus.ts";
import type { ExerciseBug, ProtocolExercises } from "./exercise-bug.ts";
import { abd, chain, primaryBackup, quorum } from "./replication.ts";
import { resharding } from "./resharding.ts";
import { spanner, transactional, twoPhase } from "./transactions.ts";
import { causal, multiLeader } from "./weak-consistency.ts";

/** A bug-finding exercise, with a name that does not reveal the bug. */
export interface Exercise {
  /** Name used in the URL, such as `raft-3`. */
  readonly name: string;
  /** Display title, such as `Raft 3`. */
  readonly title: string;
  readonly bug: ExerciseBug;
  readonly question: Prediction;
}

/** All exercises by protocol, in gallery order. */
export const exercises: readonly (readonly [protocol: string, readonly Exercise[]])[] = [
  raft,
  multiPaxos,
  abd,
  quorum,
  chain,
  primaryBackup,
  multiLeader,
  causal,
  transactional,
  spanner,
  twoPhase,
  resharding,
].map((all) => [all.title, all.bugs.map((bug, index) => toExercise(all, bug, index))]);

const inOrder = exercises.flatMap(([, group]) => group);

export function findExercise(name: string): Exercise | undefined {
  return inOrder.find((exercise) => exercise.name === name);
}

export function exerciseAfter(name: string): Exercise | undefined {
  return inOrder[inOrder.findIndex((exercise) => exercise.name === name) + 1];
}

function toExercise(all: ProtocolExercises, bug: ExerciseBug, index: number): Exercise {
  const correct = bug.description;
  // By default, the wrong answers describe the next bugs in the protocol's list, wrapping around.
  const following = [...all.bugs.slice(index + 1), ...all.bugs.slice(0, index)].map(
    ({ description }) => description,
  );
  const choices = [
    correct,
    ...(bug.distractors ?? [...following, ...all.distractors]).slice(0, 3),
  ].toSorted();
  return {
    name: `${all.name}-${index + 1}`,
    title: `${all.title} ${index + 1}`,
    bug,
    question: {
      question: "Which rule does the code break?",
      choices,
      answer: choices.indexOf(correct) + 1,
    },
  };
}
