import { create } from "zustand";
import type { Point } from "../topology/layout/stage-layout.ts";

interface Partitioning {
  /** `line`: the next drag across the stage partitions its nodes. `list`: a dialog asks for the sides. */
  readonly by: "line" | "list" | undefined;
  /** Start of the line, when it was begun before the mode: with Shift held, from empty stage. */
  readonly from: Point | undefined;
}

export const usePartitioning = create<Partitioning>(() => ({ by: undefined, from: undefined }));

export function beginPartition(by: "line" | "list", from?: Point): void {
  usePartitioning.setState({ by, from });
}

export function endPartition(): void {
  usePartitioning.setState({ by: undefined, from: undefined });
}
