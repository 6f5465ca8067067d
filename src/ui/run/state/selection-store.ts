import { createSided } from "./sided-store.ts";

/** The single selection that applies to the topology view, diagram, tables, and inspector. */
export type Selection =
  | { readonly kind: "none" }
  | { readonly kind: "node"; readonly node: number }
  /** A system or a group of clients. */
  | { readonly kind: "group"; readonly name: string }
  | { readonly kind: "link"; readonly from: number; readonly to: number }
  | { readonly kind: "event"; readonly event: number }
  | { readonly kind: "operation"; readonly index: number };

export interface SelectionState {
  readonly selection: Selection;
  /** The event under the pointer in the diagram, or −1 if there is none. */
  readonly hovered: number;
}

export const useSelection = createSided<SelectionState>({
  selection: { kind: "none" },
  hovered: -1,
});

export function select(selection: Selection): void {
  useSelection.setState({ selection });
}

export const selectionNow = (): Selection => useSelection.getState().selection;
