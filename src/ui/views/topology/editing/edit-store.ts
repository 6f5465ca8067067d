import { create } from "zustand";
import { useRun } from "../../../run/state/run-store.ts";

/** A position in the topology view, as fractions of its width and height from the top left. */
export type RelativePosition = readonly [x: number, y: number];

interface TopologyEditState {
  /** Whether the cluster is being edited. If so, interacting with a node moves it instead of injecting faults. */
  readonly isEditing: boolean;
  /** The node being moved and its pending position, until the scenario reflects it. */
  readonly moved: { readonly name: string; readonly at: RelativePosition } | undefined;
  /** Why the last edit was rejected. */
  readonly error: string;
  /** The lines of the scenario's YAML that caused the last edit to be rejected. */
  readonly errorLines: readonly string[];
}

export const useTopologyEdit = create<TopologyEditState>(() => ({
  isEditing: false,
  moved: undefined,
  error: "",
  errorLines: [],
}));

export function setEditing(isEditing: boolean): void {
  useTopologyEdit.setState({ isEditing, moved: undefined });
  dismissEditError();
}

export function dismissEditError(): void {
  useTopologyEdit.setState({ error: "", errorLines: [] });
}

export function moveTo(name: string, at: RelativePosition): void {
  useTopologyEdit.setState({ moved: { name, at } });
  dismissEditError();
}

// Leave edit mode when another scenario is opened.
useRun.subscribe(({ info }, before) => {
  if (info?.file !== before.info?.file) setEditing(false);
});
