import type { ReactNode } from "react";
import type { LinkState } from "../../run/link/link-state.ts";
import { runFileName, serializeRunFile } from "../../run/link/run-file.ts";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import { Button } from "../../shared/components/controls.tsx";
import { useRun } from "../../run/state/run-store.ts";
import { saveScenario } from "./save-scenario.ts";

interface Props {
  readonly state: LinkState;
  readonly children: ReactNode;
  readonly className: string;
}

/** Button that downloads the run with all its branches and the current view state. */
export function DownloadRun({ state, children, className }: Props): ReactNode {
  const info = useRun((run) => run.info);
  const fileName = info === undefined ? "run.json" : runFileName(info);
  return (
    <DownloadButton className={className} text={serializeRunFile(state)} fileName={fileName}>
      {children}
    </DownloadButton>
  );
}

/**
 * Button that downloads the current scenario with its seed, so that the file alone reproduces the run. The file is
 * saved under the name used in the `npx lightcone run <file>` command that the UI shows.
 */
export function DownloadScenario({ className }: { readonly className: string }): ReactNode {
  const info = useRun((state) => state.info);
  if (info === undefined) return null;
  return (
    <Button className={className} title={info.fileName} onClick={() => void saveScenario(info)}>
      Download scenario
    </Button>
  );
}
