/** The words under a side of a partition: how many nodes it can count on, and where that matters whether they are a majority. */
export interface SideWords {
  readonly count: string;
  /** Empty where a majority can do no more than a minority. */
  readonly verdict: string;
}

/** The replicas that one side can count on. Those that are down or paused answer nobody. */
export interface SideCount {
  /** Replicas of the side, and those of them that are up. */
  readonly own: number;
  readonly ownUp: number;
  /** Names of the bridges that are up. */
  readonly bridges: readonly string[];
  /** Replicas of the whole cluster. */
  readonly total: number;
  readonly needsMajority: boolean;
}

export const NO_MAJORITY = "no majority";

/** More bridges than these are counted, not named. */
const MOST_NAMED = 2;

export function sideWords({ own, ownUp, bridges, total, needsMajority }: SideCount): SideWords {
  const reached = ownUp + bridges.length;
  const named = bridges.length > MOST_NAMED ? `${bridges.length} in between` : bridges.join(" ");
  return {
    count: `${reached} of ${total}${ownUp < own ? " up" : ""}${named === "" ? "" : ` with ${named}`}`,
    verdict: !needsMajority ? "" : reached * 2 > total ? "a majority" : NO_MAJORITY,
  };
}

/** The lines that fit: one, two if `most` allows, or only the count. None where even that does not fit. */
export function linesOf(
  { count, verdict }: SideWords,
  most: number,
  width: number,
  textSize: number,
): string[] {
  const fits = (text: string): boolean => text.length * textSize * GLYPH <= width;
  if (verdict === "") return fits(count) ? [count] : [];
  if (fits(`${count}, ${verdict}`)) return [`${count}, ${verdict}`];
  if (most > 1 && fits(count) && fits(verdict)) return [`${count},`, verdict];
  return fits(count) ? [count] : [];
}

/** Width of a letter, in sizes of its text. */
const GLYPH = 0.56;
