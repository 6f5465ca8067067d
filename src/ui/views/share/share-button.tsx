import { ShareIcon } from "lucide-react";
import type { ReactNode } from "react";
import { useRun } from "../../run/state/run-store.ts";
import { setShareOpen } from "./share-store.ts";

/** Button that opens the dialog for sharing and saving the run. */
export function ShareButton({ className = "" }: { readonly className?: string }): ReactNode {
  const isOpened = useRun((state) => state.info !== undefined);
  if (!isOpened) return null;
  return (
    <button type="button" className={className} aria-label="Share" onClick={() => setShareOpen(true)}>
      <ShareIcon />
      <span className="button-label">Share</span>
    </button>
  );
}
