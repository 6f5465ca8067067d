import { levelsOf, type Family } from "../../../checkers/index.ts";

export const titleIn = (family: Family, name: string): string =>
  levelsOf(family).find((level) => level.name === name)!.title;
/** Returns a model's title in lowercase for use within a sentence. Acronyms such as PRAM are unchanged. */
export const wordsIn = (family: Family, name: string): string => {
  const title = titleIn(family, name);
  return title === title.toUpperCase() ? title : title.toLowerCase();
};

/** Formats the exam question. The stronger model always comes first, so the order does not reveal the answer. */
export function questionText(family: Family, holds: string, broken: string): string {
  const [first, second] = levelsOf(family)
    .map(({ name }) => name)
    .filter((name) => name === holds || name === broken);
  return (
    `Each lane is a process; nothing was written before. ${asks("this history", family, first!)} ` +
    `${asks("it", family, second!)} Give the order that explains it, or say why there is none.`
  );
}

/** Adjectives for the models that have one. */
const ADJECTIVES: Readonly<Record<string, string>> = {
  linearizable: "linearizable",
  sequential: "sequentially consistent",
  causal: "causally consistent",
  "strict-serializable": "strict serializable",
  serializable: "serializable",
};

/** Formats a question such as `Is this history linearizable?` or `Does it satisfy snapshot isolation?` */
function asks(subject: string, family: Family, name: string): string {
  const adjective = ADJECTIVES[name];
  return adjective === undefined
    ? `Does ${subject} satisfy ${wordsIn(family, name)}?`
    : `Is ${subject} ${adjective}?`;
}
