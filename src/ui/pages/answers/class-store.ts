import { createKept } from "../../shared/components/create-kept.ts";
import { firstReadable, textsIn } from "./answer-text.ts";
import type { Answers } from "../../run/state/answers-store.ts";

/** Student submissions, persisted in this browser. */
export const useClass = createKept<{ readonly all: readonly Answers[] }>("lightcone-class", { all: [] });

/** Result of importing pasted text. */
export interface Taken {
  readonly students: number;
  /** One error message per submission code that could not be decoded. */
  readonly refused: readonly string[];
}

/** Imports every submission in `text`. A student's new submission replaces the previous one. */
export async function takeIn(text: string): Promise<Taken> {
  const refused: string[] = [];
  const taken: Answers[] = [];
  for (const ways of textsIn(text)) {
    const read = await firstReadable(ways);
    if (read.ok) taken.push(read.value);
    else refused.push(`${ways[0]!.slice(0, 12)}… cannot be read: ${read.error}.`);
  }
  const isNew = (old: Answers): boolean => !taken.some((one) => isSameStudent(one, old));
  const last = taken.filter(
    (one, index) => taken.findLastIndex((other) => isSameStudent(one, other)) === index,
  );
  useClass.setState({ all: [...useClass.getState().all.filter(isNew), ...last] });
  return { students: last.length, refused };
}

/** Compares names as well as IDs, because several students may use the same browser. */
function isSameStudent(a: Answers, b: Answers): boolean {
  return a.id === b.id && a.student === b.student;
}

export function forgetClass(): void {
  useClass.setState({ all: [] });
}
