import type { ReactNode } from "react";
import { onDemand } from "../../../shared/components/on-demand.tsx";
import { setEditing } from "./edit-store.ts";

/** Editing the cluster brings the YAML library: it comes when somebody wants to. */
export const EditNodes = onDemand(async () => (await import("./edit-nodes.tsx")).EditNodes);
export const EditTools = onDemand(async () => (await import("./edit-tools.tsx")).EditTools);

/** On a phone it stands among the settings. */
export function EditButton({ className }: { readonly className: string }): ReactNode {
  return (
    <button type="button" className={className} onClick={() => setEditing(true)}>
      Edit cluster
    </button>
  );
}
