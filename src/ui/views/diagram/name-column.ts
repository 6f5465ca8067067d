import type { NodeInfo } from "../../../session/index.ts";
import { CHAR_WIDTH_EM } from "../../shared/components/fit-text.ts";
import { groupsOf, nameInGroup } from "../../run/data/groups.ts";

/** Total padding on both sides of a name, in pixels. */
const PADDING = 12;
/** Maximum fraction of the diagram's width used for names. Longer names are shortened. */
const MAX_FRACTION = 0.16;
const MAX_FRACTION_ON_PHONE = 0.22;
/** Maximum fraction of the diagram's width used for names on a phone, when both the group and node names are shown. */
const MAX_GROUPED_FRACTION_ON_PHONE = 0.28;

/** Returns the width of the lane name column, in pixels. */
export function nameColumnWidth(
  nodes: readonly NodeInfo[],
  textSize: number,
  isPhone: boolean,
  width: number,
): number {
  const minWidth = isPhone ? 34 : 44;
  const isGrouped = groupsOf(nodes).length > 0;
  const lengthOf = (node: NodeInfo): number =>
    isGrouped ? node.group!.length + 1 + nameInGroup(node).length : node.name.length;
  const longest = nodes.reduce((letters, node) => Math.max(letters, lengthOf(node)), 0);
  const maxWidth = Math.max(
    minWidth,
    width * (!isPhone ? MAX_FRACTION : isGrouped ? MAX_GROUPED_FRACTION_ON_PHONE : MAX_FRACTION_ON_PHONE),
  );
  return Math.ceil(Math.min(maxWidth, Math.max(minWidth, longest * textSize * CHAR_WIDTH_EM + PADDING)));
}

/** Returns the number of characters that fit in a name column of the given width. */
export function charsThatFit(columnWidth: number, textSize: number): number {
  return (columnWidth - PADDING) / (textSize * CHAR_WIDTH_EM);
}
