import { useEffect, type ReactNode } from "react";
import { useRejectedEdit, type BuilderSection } from "./edits.ts";

/** Shows why the last edit was rejected, until the next edit. */
export function EditError({ at }: { readonly at: BuilderSection }): ReactNode {
  const why = useRejectedEdit((state) => (state.at === at ? state.why : ""));
  useEffect(() => () => useRejectedEdit.setState({ why: "" }), []);
  return (
    <p className="build-error" role="alert">
      {why !== "" && `Not applied: ${why}.`}
    </p>
  );
}
