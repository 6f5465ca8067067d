import { createPersistedStore } from "../../shared/browser/persisted-store.ts";
import { setWithUndo } from "../../shared/notice/notice-store.ts";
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
export async function importSubmissions(
  text: string,
  onProgress?: (fraction: number) => void,
): Promise<ImportResult> {
  const errors: string[] = [];
  const imported = new Map<string, Answers>();
  const codes = findSubmissionCodes(text);
  for (const [index, candidates] of codes.entries()) {
    if (index % 100 === 99) onProgress?.(index / codes.length);
    const read = await decodeFirstValid(candidates);
    if (read.ok) imported.set(studentKey(read.value), read.value);
    else errors.push(`The code on line ${lineOf(candidates[0]!, text)} cannot be read: ${read.error}.`);
  }
  const retained = useClass.getState().all.filter((old) => !imported.has(studentKey(old)));
  useClass.setState({ all: [...retained, ...imported.values()] });
  return { students: imported.size, errors };
}

/** Includes the name as well as the ID, because several students may use the same browser. */
const studentKey = ({ id, student }: Answers): string => JSON.stringify([id, student]);

/** A truncated code can be the start of an intact one, so it must be followed by a delimiter. */
const lineOf = (code: string, text: string): number =>
  text.slice(0, text.search(new RegExp(`${code}(?![\\w-])`))).split("\n").length;

export function clearSubmissions(): void {
  setWithUndo(useClass, { all: [] }, "Deleted all answers.");
}

/** Groups the submissions by class code. A student who answered under several codes is in each of those classes. */
export function splitByClass(all: readonly Answers[]): ReadonlyMap<string, readonly Answers[]> {
  const parts = all.flatMap((one) => {
    const byCode = Map.groupBy(one.given, ({ group = one.group }) => group);
    return Array.from(byCode, ([group, given]) => ({ ...one, group, given }));
  });
  return Map.groupBy(parts, ({ group }) => group || "no class code");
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
  return Array.from(Map.groupBy(answers, questionKey).values(), (given) => {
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
