import { onDemand } from "../../../shared/components/on-demand.tsx";

/** Loaded on demand because cluster editing needs the YAML library. */
export const EditNodes = onDemand(async () => (await import("./edit-nodes.tsx")).EditNodes);
export const EditTools = onDemand(async () => (await import("./edit-tools.tsx")).EditTools);
