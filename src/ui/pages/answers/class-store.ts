import { groupBy } from "../../../base/index.ts";
import { createPersistedStore } from "../../shared/browser/persisted-store.ts";
import { decodeFirstValid, findSubmissionCodes } from "./submission-code.ts";
import { questionKey, type Answers, type Question } from "../../run/state/answers-store.ts";

/** Student submissions, persisted in this browser. */
export const useClass = createPersistedStore<{ readonly all: readonly Answers[] }>("lightcone-class", {
  all: [],
});

/** Result of importing pasted text. */
export interface ImportResult {
  readonly students: number;
  /** One error message per submission code that could not be decoded. */
  readonly errors: readonly string[];
}

/** Imports every submission in `text`. A student's new submission replaces the previous one. */
export async function importSubmissions(text: string): Promise<ImportResult> {
  const errors: string[] = [];
  const imported: Answers[] = [];
  for (const candidates of findSubmissionCodes(text)) {
    const read = await decodeFirstValid(candidates);
    if (read.ok) imported.push(read.value);
    else errors.push(`${candidates[0]!.slice(0, 12)}… cannot be read: ${read.error}.`);
  }
  const isRetained = (old: Answers): boolean => !imported.some((one) => isSameStudent(one, old));
  const latestPerStudent = imported.filter(
    (one, index) => imported.findLastIndex((other) => isSameStudent(one, other)) === index,
  );
  useClass.setState({ all: [...useClass.getState().all.filter(isRetained), ...latestPerStudent] });
  return { students: latestPerStudent.length, errors };
}

/** Compares names as well as IDs, because several students may use the same browser. */
function isSameStudent(a: Answers, b: Answers): boolean {
  return a.id === b.id && a.student === b.student;
}

export function clearSubmissions(): void {
  useClass.setState({ all: [] });
}

/** A class's answers to one lesson's question. */
export interface Tally {
  readonly lesson: string;
  readonly question?: Question;
  /** Number of students per choice, indexed from 0. */
  readonly counts: readonly number[];
  readonly reasons: readonly { readonly choice: number; readonly reason: string }[];
}

/** Returns one tally per question, in order of first appearance. */
export function tallyAnswers(all: readonly Answers[]): readonly Tally[] {
  const answers = all.flatMap(({ given }) => given);
  return Array.from(groupBy(answers, questionKey).values(), (given) => {
    const { lesson, question } = given[0]!;
    const maxChoice = Math.max(...given.map(({ choice }) => choice));
    return {
      lesson,
      ...(question && { question }),
      counts: Array.from(
        { length: maxChoice },
        (_, index) => given.filter(({ choice }) => choice === index + 1).length,
      ),
      reasons: given.filter(({ reason }) => reason !== ""),
    };
  });
}
