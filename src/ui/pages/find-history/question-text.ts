import { levelsOf, type Family } from "../../../checkers/index.ts";

export const titleIn = (family: Family, name: string): string =>
  levelsOf(family).find((level) => level.name === name)!.title;
/** In the middle of a sentence; PRAM stays as it is. */
export const wordsIn = (family: Family, name: string): string => {
  const title = titleIn(family, name);
  return title === title.toUpperCase() ? title : title.toLowerCase();
};

/** The stronger model comes first, so that the order does not give the answer away. */
export function questionText(family: Family, holds: string, broken: string): string {
  const [first, second] = levelsOf(family)
    .map(({ name }) => name)
    .filter((name) => name === holds || name === broken);
  return (
    `Each lane is a process; nothing was written before. ${asks("this history", family, first!)} ` +
    `${asks("it", family, second!)} Give the order that explains it, or say why there is none.`
  );
}

/** Models whose histories have an adjective of their own. */
const ADJECTIVES: Readonly<Record<string, string>> = {
  linearizable: "linearizable",
  sequential: "sequentially consistent",
  causal: "causally consistent",
  "strict-serializable": "strict serializable",
  serializable: "serializable",
};

/** `Is this history linearizable?`, `Does it satisfy snapshot isolation?` */
function asks(subject: string, family: Family, name: string): string {
  const adjective = ADJECTIVES[name];
  return adjective === undefined
    ? `Does ${subject} satisfy ${wordsIn(family, name)}?`
    : `Is ${subject} ${adjective}?`;
}
