import type { ReactNode } from "react";
import { useDeniedCopy } from "../browser/copy-text.ts";
import { Dialog } from "./dialog.tsx";
import "./manual-copy-dialog.css";

/** Shows text for the user to copy manually when clipboard access is denied. */
export function ManualCopyDialog(): ReactNode {
  const denied = useDeniedCopy((state) => state.denied);
  if (denied === undefined) return null;
  return (
    <Dialog
      title={`Copy ${denied.label}`}
      className="manual-copy"
      onClose={() => useDeniedCopy.setState({ denied: undefined })}
    >
      <p>The browser blocked clipboard access. The text is selected: press Ctrl+C, or ⌘C on a Mac.</p>
      <textarea
        readOnly
        rows={4}
        value={denied.text}
        aria-label={`Text of ${denied.label}`}
        ref={(field) => {
          field?.focus();
          field?.select();
        }}
      />
    </Dialog>
  );
}
