import { create } from "zustand";
import type { FaultForm } from "./fault-forms.ts";

/** Target of a fault menu: a node, a system, a link, an in-flight message, or an entry of the fault plan. */
export type FaultTarget =
  | { readonly kind: "node"; readonly node: number }
  | { readonly kind: "system"; readonly name: string }
  | { readonly kind: "link"; readonly from: number; readonly to: number }
  | {
      readonly kind: "message";
      readonly from: number;
      readonly to: number;
      readonly tag: number;
      readonly sentUs: number;
    }
  /**
   * `fault` is an index into the scenario's `faults` list. `near` holds the indexes of other faults whose timeline
   * markers are also close to the pointer.
   */
  | { readonly kind: "fault"; readonly fault: number; readonly near?: readonly number[] };

interface FaultMenu {
  readonly target: FaultTarget | undefined;
  /** Position of the menu and of any form that it opens, in viewport pixels. */
  readonly x: number;
  readonly y: number;
  /** Element that opened the menu. Focus returns to it on close. */
  readonly opener: Element | undefined;
  readonly form: FaultForm | undefined;
}

export const useFaultMenu = create<FaultMenu>(() => ({
  target: undefined,
  x: 0,
  y: 0,
  opener: undefined,
  form: undefined,
}));

/** Maximum offset of the menu from the opener's left edge, in pixels. */
const MAX_OFFSET_PX = 160;

/** Opens the menu next to a node or control, or at the midpoint of a link. */
export function openFaultMenu(target: FaultTarget, opener: Element): void {
  const box = opener.getBoundingClientRect();
  const isLine = opener instanceof SVGLineElement;
  useFaultMenu.setState({
    target,
    opener,
    x: isLine ? box.left + box.width / 2 : box.left + Math.min(box.width, MAX_OFFSET_PX) + 4,
    y: isLine ? box.top + box.height / 2 : box.top,
    form: undefined,
  });
}

export function closeFaultMenu(): void {
  useFaultMenu.setState({ target: undefined });
}

/** Opens a form at the menu's position. */
export function openFaultForm(form: FaultForm): void {
  useFaultMenu.setState({ form });
}

/**
 * Positions the menu at the horizontal center of the window, for when no element opened it. Focus is not restored on
 * close.
 */
export function centerFaultMenu(): void {
  useFaultMenu.setState({
    target: undefined,
    opener: undefined,
    x: innerWidth / 2 - 140,
    y: innerHeight / 4,
  });
}

export function closeFaultForm(): void {
  useFaultMenu.setState({ form: undefined });
}
