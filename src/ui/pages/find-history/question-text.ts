import { levelsOf, type Family } from "../../../checkers/index.ts";

export const modelTitleIn = (family: Family, name: string): string =>
  levelsOf(family).find((level) => level.name === name)!.title;
/** Returns a model's title in lowercase for use within a sentence. Acronyms such as PRAM are unchanged. */
export const inlineModelTitle = (family: Family, name: string): string => {
  const title = modelTitleIn(family, name);
  return title === title.toUpperCase() ? title : title.toLowerCase();
};

/** Formats the exam question. The stronger model always comes first, so the order does not reveal the answer. */
export function formatExamQuestion(family: Family, holds: string, broken: string): string {
  const [first, second] = levelsOf(family)
    .map(({ name }) => name)
    .filter((name) => name === holds || name === broken);
  return (
    `Each lane is a process; nothing was written before. ${formatModelQuestion("this history", family, first!)} ` +
    `${formatModelQuestion("it", family, second!)} Give the order that explains it, or say why there is none.`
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
function formatModelQuestion(subject: string, family: Family, name: string): string {
  const adjective = ADJECTIVES[name];
  return adjective === undefined
    ? `Does ${subject} satisfy ${inlineModelTitle(family, name)}?`
    : `Is ${subject} ${adjective}?`;
}
