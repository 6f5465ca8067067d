import { onDemand, onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";

export const BranchList = onDemand(async () => (await import("./branch-list.tsx")).BranchList);
export const BranchLines = onDemandWithoutSuspense(
  async () => (await import("./branch-lines.tsx")).BranchLines,
);
