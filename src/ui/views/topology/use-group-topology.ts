import { useEffect, useState } from "react";

type GroupTopologyModule = typeof import("./group-topology.ts");

let fetched: GroupTopologyModule | undefined;

/**
 * Lazily loads the multi-system drawing code. Until it loads, or if loading fails, the systems are drawn as one
 * cluster.
 */
export function useGroupTopology(isWanted: boolean): GroupTopologyModule | undefined {
  const [loadedModule, setLoadedModule] = useState(fetched);
  useEffect(() => {
    if (!isWanted || loadedModule !== undefined) return;
    void import("./group-topology.ts").then(
      (found) => setLoadedModule((fetched = found)),
      () => undefined,
    );
  }, [isWanted, loadedModule]);
  return isWanted ? loadedModule : undefined;
}
