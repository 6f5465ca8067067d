import { useEffect, useState } from "react";

type GroupStage = typeof import("./group-stage.ts");

let fetched: GroupStage | undefined;

/**
 * Lazily loads the multi-system drawing code. Until it loads, or if loading fails, the systems are drawn as one
 * cluster.
 */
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
