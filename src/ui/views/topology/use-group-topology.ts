import { useEffect, useState } from "react";

type GroupTopologyModule = typeof import("./group-topology.ts");

let fetched: GroupTopologyModule | undefined;

/**
 * Lazily loads the multi-system drawing code. Until it loads, or if loading fails, the systems are drawn as one
 * cluster.
 */
export function useGroupTopology(isNeeded: boolean): GroupTopologyModule | undefined {
  const [loadedModule, setLoadedModule] = useState(fetched);
  useEffect(() => {
    if (!isNeeded || loadedModule !== undefined) return;
    void import("./group-topology.ts").then(
      (found) => setLoadedModule((fetched = found)),
      () => undefined,
    );
  }, [isNeeded, loadedModule]);
  return isNeeded ? loadedModule : undefined;
}
