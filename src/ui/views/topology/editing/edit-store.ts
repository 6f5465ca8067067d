import { create } from "zustand";
import type { CallGroup } from "../../../../session/index.ts";
import { useRun } from "../../../run/state/run-store.ts";
import type { RelativePosition } from "../scene.ts";

/** The call graph as it would be after adding a component. */
interface Preview {
  readonly added: readonly Pick<CallGroup, "name" | "kind">[];
  readonly calls: readonly { readonly from: string; readonly to: string }[];
}

interface TopologyEditState {
  /** Whether the cluster is being edited. If so, interacting with a node moves it instead of injecting faults. */
  readonly isEditing: boolean;
  /** The node being moved and its pending position, until the scenario reflects it. */
  readonly moved: { readonly name: string; readonly at: RelativePosition } | undefined;
  /** Set while the user points at a component in the palette. */
  readonly preview: Preview | undefined;
  /** Why the last edit was rejected. */
  readonly error: string;
  /** The lines of the scenario's YAML that caused the last edit to be rejected. */
  readonly errorLines: readonly string[];
}

export const useTopologyEdit = create<TopologyEditState>(() => ({
  isEditing: false,
  moved: undefined,
  preview: undefined,
  error: "",
  errorLines: [],
}));

export function setEditing(isEditing: boolean): void {
  useTopologyEdit.setState({ isEditing, moved: undefined });
  dismissEditError();
}

export function setPreview(preview: Preview | undefined): void {
  useTopologyEdit.setState({ preview });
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
