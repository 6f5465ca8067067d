import { Suspense, type ReactNode } from "react";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { useRun } from "../../run/state/run-store.ts";

const LazyErrorList = onDemand(async () => (await import("./input-errors.tsx")).InputErrors);

/** Loads the error list on first use, since most scenarios are valid. */
export function InputErrors(): ReactNode {
  const hasErrors = useRun((state) => state.errors.length > 0);
  return <Suspense fallback={null}>{hasErrors && <LazyErrorList />}</Suspense>;
}
