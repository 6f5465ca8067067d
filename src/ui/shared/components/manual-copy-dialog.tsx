import type { ReactNode } from "react";
import { useDeniedCopy } from "../browser/copy-text.ts";
import { Dialog } from "./dialog.tsx";
import "./manual-copy-dialog.css";

/** Shows text for the user to copy manually when clipboard access is denied. */
export function ManualCopyDialog(): ReactNode {
  const refused = useDeniedCopy((state) => state.denied);
  if (refused === undefined) return null;
  return (
    <Dialog
      title={`Copy ${refused.what}`}
      className="manual-copy"
      onClose={() => useDeniedCopy.setState({ denied: undefined })}
    >
      <p>The browser blocked clipboard access. The text is selected: press Ctrl+C, or ⌘C on a Mac.</p>
      <textarea
        readOnly
        rows={4}
        value={refused.text}
        aria-label={`Text of ${refused.what}`}
        ref={(field) => {
          field?.focus();
          field?.select();
        }}
      />
    </Dialog>
  );
}
