import type { NodeInfo } from "../../../session/index.ts";
import { LETTER } from "../../shared/components/short-name.ts";
import { groupsOf, nameInGroup } from "../../run/data/groups.ts";

/** Left of a name, and between it and the lanes, px. */
const ASIDE = 12;
/** Of the diagram's width; longer names are shortened. */
const MOST_SHARE = 0.16;
const MOST_SHARE_ON_PHONE = 0.22;
/** For two names beside each other: a group's and its node's. */
const MOST_SHARE_OF_TWO = 0.28;

/** Width that the names of lanes have, px. */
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

/** Letters of a name that fit into that room. */
export function lettersIn(room: number, textSize: number): number {
  return (room - ASIDE) / (textSize * LETTER);
}
