import { soonOnDemand } from "../../shared/components/on-demand.tsx";

/** Building brings the YAML library: it comes when somebody wants to. */
export const BuildPanel = soonOnDemand(async () => (await import("./build-panel.tsx")).BuildPanel);
