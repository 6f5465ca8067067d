/**
 * Caption for one side of a partition: how many replicas are available and, if relevant, whether they form a majority.
 */
export interface SideCaption {
  readonly count: string;
  /** Empty if the protocol does not need a majority. */
  readonly verdict: string;
}

/** The replicas available to one side. Down and paused replicas are unavailable. */
export interface SideCount {
  /** Number of replicas on the side, and how many of them are up. */
  readonly own: number;
  readonly ownUp: number;
  /** Names of the running replicas that this side can reach but that belong to no side (bridges). */
  readonly bridges: readonly string[];
  /** Number of replicas in the cluster. */
  readonly total: number;
  readonly needsMajority: boolean;
}

export const NO_MAJORITY = "no majority";

/** Maximum number of bridges that a caption names. Any more are shown as a count. */
const MAX_NAMED_BRIDGES = 2;

export function formatSideCaption({ own, ownUp, bridges, total, needsMajority }: SideCount): SideCaption {
  const reached = ownUp + bridges.length;
  const named = bridges.length > MAX_NAMED_BRIDGES ? `${bridges.length} in between` : bridges.join(" ");
  return {
    count: `${reached} of ${total}${ownUp < own ? " up" : ""}${named === "" ? "" : ` with ${named}`}`,
    verdict: !needsMajority ? "" : reached * 2 > total ? "a majority" : NO_MAJORITY,
  };
}

/**
 * Fits a caption into one line, or two if `maxLines` allows. If it does not fit, returns only the replica count, or
 * nothing if even that is too wide.
 */
export function fitCaptionLines(
  { count, verdict }: SideCaption,
  maxLines: number,
  width: number,
  textSize: number,
): string[] {
  const fits = (text: string): boolean => text.length * textSize * CHAR_WIDTH <= width;
  if (verdict === "") return fits(count) ? [count] : [];
  if (fits(`${count}, ${verdict}`)) return [`${count}, ${verdict}`];
  if (maxLines > 1 && fits(count) && fits(verdict)) return [`${count},`, verdict];
  return fits(count) ? [count] : [];
}

/** Average character width, as a fraction of the font size. */
const CHAR_WIDTH = 0.56;
