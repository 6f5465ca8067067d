import type { ReactNode } from "react";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { useRun } from "../../run/state/run-store.ts";

const ErrorList = onDemand(async () => (await import("./input-errors.tsx")).InputErrors);

/** Loads the error list on first use, since most scenarios are valid. */
export function InputErrors(): ReactNode {
  return useRun((state) => state.errors.length > 0) && <ErrorList />;
}
