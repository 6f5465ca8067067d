import { useEffect, type ReactNode } from "react";
import { useRefusedMove, type Place } from "./moves.ts";

/** Why nothing was changed, until the next move. */
export function Refusal({ at }: { readonly at: Place }): ReactNode {
  const why = useRefusedMove((state) => (state.at === at ? state.why : ""));
  useEffect(() => () => useRefusedMove.setState({ why: "" }), []);
  return (
    <p className="build-refused" role="alert">
      {why !== "" && `Not done: ${why}.`}
    </p>
  );
}
