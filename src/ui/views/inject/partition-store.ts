import { create } from "zustand";
import type { Point } from "../../shared/components/glyphs.ts";

interface Partitioning {
  /**
   * Input mode. With `line`, the next drag across the topology view partitions the nodes. With `list`, a dialog prompts
   * for the sides.
   */
  readonly mode: "line" | "list" | undefined;
  /** Start of the line, if the mode was entered by Shift-dragging from the background. */
  readonly from: Point | undefined;
}

export const usePartitioning = create<Partitioning>(() => ({ mode: undefined, from: undefined }));

export function beginPartition(mode: "line" | "list", from?: Point): void {
  usePartitioning.setState({ mode, from });
}

export function endPartition(): void {
  usePartitioning.setState({ mode: undefined, from: undefined });
}
