import type { ReactNode } from "react";
import { useRun } from "../../run/state/run-store.ts";
import { saveScenario } from "./save-scenario.ts";

/**
 * Button that downloads the current scenario with its seed. The file reproduces the run on its own, and its name
 * matches the displayed command.
 */
export function DownloadScenario({ className }: { readonly className: string }): ReactNode {
  const info = useRun((state) => state.info);
  if (info === undefined) return null;
  return (
    <button type="button" className={className} title={info.fileName} onClick={() => void saveScenario(info)}>
      Download scenario
    </button>
  );
}
