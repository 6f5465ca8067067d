import { createKept } from "../../shared/components/create-kept.ts";
import { firstReadable, textsIn } from "./answer-text.ts";
import type { Answers } from "../../run/state/answers-store.ts";

/** What students have handed in, in this browser. */
export const useClass = createKept<{ readonly all: readonly Answers[] }>("lightcone-class", { all: [] });

/** What became of a pasted text. */
export interface Taken {
  readonly students: number;
  /** Texts that could not be read, each with the reason. */
  readonly refused: readonly string[];
}

/** Takes in all answers of a text; a student's new ones replace the old ones. */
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

/** Several students may use one browser. */
function isSameStudent(a: Answers, b: Answers): boolean {
  return a.id === b.id && a.student === b.student;
}

export function forgetClass(): void {
  useClass.setState({ all: [] });
}
