import type { NodeInfo } from "../../../session/index.ts";
import { LETTER } from "../../shared/components/short-name.ts";
import { groupsOf, nameInGroup } from "../../run/data/groups.ts";

/** Total padding on both sides of a name, in pixels. */
const ASIDE = 12;
/** Maximum fraction of the diagram's width used for names. Longer names are shortened. */
const MOST_SHARE = 0.16;
const MOST_SHARE_ON_PHONE = 0.22;
/** Maximum fraction on a phone when both the group and node names are shown. */
const MOST_SHARE_OF_TWO = 0.28;

/** Returns the width of the lane name column, in pixels. */
export function nameRoom(
  nodes: readonly NodeInfo[],
  textSize: number,
  isPhone: boolean,
  width: number,
): number {
  const least = isPhone ? 34 : 44;
  const isGrouped = groupsOf(nodes).length > 0;
  const lettersOf = (node: NodeInfo): number =>
    isGrouped ? node.group!.length + 1 + nameInGroup(node).length : node.name.length;
  const longest = nodes.reduce((letters, node) => Math.max(letters, lettersOf(node)), 0);
  const most = Math.max(
    least,
    width * (!isPhone ? MOST_SHARE : isGrouped ? MOST_SHARE_OF_TWO : MOST_SHARE_ON_PHONE),
  );
  return Math.ceil(Math.min(most, Math.max(least, longest * textSize * LETTER + ASIDE)));
}

/** Returns the number of characters that fit in a name column of the given width. */
export function lettersIn(room: number, textSize: number): number {
  return (room - ASIDE) / (textSize * LETTER);
}
