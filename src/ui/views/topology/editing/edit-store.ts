import { create } from "zustand";
import { useRun } from "../../../run/state/run-store.ts";

/** A position in the topology view, as fractions of its width and height from the top left. */
export type Share = readonly [x: number, y: number];

interface StageEdit {
  /** Whether the cluster is being edited. If so, interacting with a node moves it instead of injecting faults. */
  readonly isEditing: boolean;
  /** The node being moved and its pending position, until the scenario reflects it. */
  readonly moved: { readonly name: string; readonly at: Share } | undefined;
  /** Why the last edit was rejected. */
  readonly refused: string;
  /** The scenario lines that caused the rejection. */
  readonly refusedLines: readonly string[];
}

export const useStageEdit = create<StageEdit>(() => ({
  isEditing: false,
  moved: undefined,
  refused: "",
  refusedLines: [],
}));

export function setEditing(isEditing: boolean): void {
  useStageEdit.setState({ isEditing, moved: undefined });
  dismissRefusal();
}

export function dismissRefusal(): void {
  useStageEdit.setState({ refused: "", refusedLines: [] });
}

export function moveTo(name: string, at: Share): void {
  useStageEdit.setState({ moved: { name, at } });
  dismissRefusal();
}

// Leave edit mode when another scenario is opened.
useRun.subscribe(({ info }, before) => {
  if (info?.file !== before.info?.file) setEditing(false);
});
