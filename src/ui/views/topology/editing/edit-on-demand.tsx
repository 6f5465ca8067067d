import type { ReactNode } from "react";
import { onDemand } from "../../../shared/components/on-demand.tsx";
import { setEditing } from "./edit-store.ts";

/** Loaded on demand because cluster editing needs the YAML library. */
export const EditNodes = onDemand(async () => (await import("./edit-nodes.tsx")).EditNodes);
export const EditTools = onDemand(async () => (await import("./edit-tools.tsx")).EditTools);

/** Button that starts cluster editing. On phones it appears in the settings. */
export function EditButton({ className }: { readonly className: string }): ReactNode {
  return (
    <button type="button" className={className} onClick={() => setEditing(true)}>
      Edit cluster
    </button>
  );
}
