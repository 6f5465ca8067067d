import { GitCompareIcon } from "lucide-react";
import type { ReactNode } from "react";
import { compareWith } from "../../run/engine/run-controller.ts";
import { useCompared, useRun } from "../../run/state/run-store.ts";
import { setCompareChooser } from "./compare-store.ts";

/** Opens the comparison dialog, or ends the current comparison. */
export function CompareButton({ className = "" }: { readonly className?: string }): ReactNode {
  const isComparing = useCompared((state) => state.info !== undefined);
  const hasRun = useRun((state) => state.info !== undefined);
  if (!hasRun) return null;
  return (
    <button
      type="button"
      className={className}
      aria-pressed={isComparing}
      aria-label="Compare"
      onClick={() => (isComparing ? compareWith(undefined) : setCompareChooser(true))}
    >
      <GitCompareIcon />
      <span className="button-label">Compare</span>
    </button>
  );
}
