import { Suspense, type ReactNode } from "react";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { useRun } from "../../run/state/run-store.ts";

const Listed = onDemand(async () => (await import("./input-errors.tsx")).InputErrors);

/** Most documents are valid, so the list of errors is loaded with the first invalid one. */
export function InputErrors(): ReactNode {
  const hasErrors = useRun((state) => state.errors.length > 0);
  return <Suspense fallback={null}>{hasErrors && <Listed />}</Suspense>;
}
