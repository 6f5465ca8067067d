import { useEffect, type ReactNode } from "react";
import { useRefusedMove, type Place } from "./moves.ts";

/** Shows why the last edit was rejected, until the next edit. */
export function Refusal({ at }: { readonly at: Place }): ReactNode {
  const why = useRefusedMove((state) => (state.at === at ? state.why : ""));
  useEffect(() => () => useRefusedMove.setState({ why: "" }), []);
  return (
    <p className="build-refused" role="alert">
      {why !== "" && `Not done: ${why}.`}
    </p>
  );
}
