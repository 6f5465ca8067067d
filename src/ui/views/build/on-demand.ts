import { onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";

/** Loaded on demand because the builder depends on the YAML library. */
export const BuildPanel = onDemandWithoutSuspense(async () => (await import("./build-panel.tsx")).BuildPanel);
