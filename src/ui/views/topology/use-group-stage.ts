import { useEffect, useState } from "react";

type GroupStage = typeof import("./group-stage.ts");

let fetched: GroupStage | undefined;

/** The drawing of several systems once it is there; until then, and without a network, they are drawn as one. */
export function useGroupStage(isWanted: boolean): GroupStage | undefined {
  const [stage, setStage] = useState(fetched);
  useEffect(() => {
    if (!isWanted || stage !== undefined) return;
    void import("./group-stage.ts").then(
      (found) => setStage((fetched = found)),
      () => undefined,
    );
  }, [isWanted, stage]);
  return isWanted ? stage : undefined;
}
