import { useContext } from "react";
import { useSelection, type Selection } from "../../run/state/selection-store.ts";
import { selectOn, useSide } from "../../run/state/sides.ts";
import { useIsHidden } from "../../run/state/view-store.ts";
import { openFaultMenu, type FaultTarget } from "../inject/fault-menu-store.ts";
import { IsFigure } from "./pressable.tsx";

interface Press {
  readonly isSelected: boolean;
  /** Whether the next press opens the fault menu. */
  readonly hasMenu: boolean;
  readonly onPress: (target: Element) => void;
}

/**
 * The first press selects a part of the drawing, and the second opens its fault menu. A figure has no inspector, so the
 * menu opens immediately.
 */
export function usePress(selection: Selection, faults: FaultTarget | undefined): Press {
  const side = useSide();
  const isFigure = useContext(IsFigure);
  const key = JSON.stringify(selection);
  const isSelected = useSelection((state) => !isFigure && JSON.stringify(state.selection) === key);
  const isReadOnly = useIsHidden("changes");
  const hasMenu = side.isMain && !isReadOnly && faults !== undefined && (isSelected || isFigure);
  const onPress = (target: Element): void => {
    if (hasMenu) openFaultMenu(faults, target);
    else selectOn(side, selection);
  };
  return { isSelected, hasMenu, onPress };
}
