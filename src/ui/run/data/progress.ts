import type { Progress } from "../../../session/index.ts";

/** Aliases for the parts of the engine's `Progress` response. */
export type TraceColumns = Progress["columns"];
export type Note = Progress["notes"][number];
export type RecordedEntry = Progress["history"][number];
