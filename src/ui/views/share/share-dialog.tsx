import type { ReactNode } from "react";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { Dialog } from "../../shared/components/dialog.tsx";
import { formatSeconds } from "../../shared/format/time.ts";
import { useRun } from "../../run/state/run-store.ts";
import { ClassSection } from "./class-section.tsx";
import { DownloadRun } from "./download-run.tsx";
import { DownloadScenario } from "./download-scenario.tsx";
import { ExportMenu } from "./export-menu.tsx";
import { SaveRunForm } from "./save-run-form.tsx";
import { LinkSection } from "./link-section.tsx";
import { setShareOpen } from "./share-store.ts";
import { useShared, type Shared } from "./use-shared.ts";
import "./share-dialog.css";

/** Dialog for sharing, saving, and exporting the run. */
export function ShareDialog(): ReactNode {
  const shared = useShared();
  return (
    <Dialog title="Share and save this run" className="share-dialog" onClose={() => setShareOpen(false)}>
      {shared === undefined || shared === "late" ? (
        <output className="quiet">
          {shared === undefined ? "One moment…" : "The engine is still computing up to this time…"}
        </output>
      ) : (
        <div className="share-columns">
          <div>
            <LinkSection shared={shared} />
            <section>
              <h3>On this device</h3>
              <SaveRunForm state={shared.state} />
            </section>
            <ReproductionInfo shared={shared} />
          </div>
          <div>
            <ClassSection state={shared.state} />
            <Files shared={shared} />
            <ExportMenu />
          </div>
        </div>
      )}
    </Dialog>
  );
}

function Files({ shared: { state } }: { readonly shared: Shared }): ReactNode {
  return (
    <section>
      <h3>Files</h3>
      <p className="share-actions">
        <DownloadRun className="outline" state={state}>
          Download run
        </DownloadRun>
        <DownloadScenario className="outline" />
      </p>
      <p className="quiet">
        The run file includes all branches and opens in this app. The scenario file has only this branch and
        also works on the command line.
      </p>
      {import.meta.env.MODE === "complete" && (
        <p className="quiet">
          <a href="lightcone.html" download>
            Lightcone itself
          </a>{" "}
          is also a single file that runs offline.
        </p>
      )}
    </section>
  );
}

/** Shows the command, seed, fingerprint, and state hash, which identify the run on any machine. */
function ReproductionInfo({ shared: { state } }: { readonly shared: Shared }): ReactNode {
  const info = useRun((run) => run.info);
  const fingerprint = useRun((run) => run.fingerprint);
  if (info === undefined) return null;
  const { timeUs, stateHash } = state.position;
  return (
    <section>
      <h3>Reproduce this run</h3>
      <dl>
        <Fact term="command" text={info.command} />
        <Fact term="seed" text={info.seed} />
        {fingerprint === undefined ? (
          <div>
            <dt>fingerprint</dt>
            <dd className="quiet">known once the run is computed to its end</dd>
          </div>
        ) : (
          <Fact term="fingerprint" text={fingerprint} />
        )}
        {stateHash !== undefined && <Fact term={`state at ${formatSeconds(timeUs)} s`} text={stateHash} />}
      </dl>
    </section>
  );
}

function Fact({ term, text }: { readonly term: string; readonly text: string }): ReactNode {
  return (
    <div>
      <dt>{term}</dt>
      <dd>
        <code>{text}</code>
        <CopyButton text={text} itemName={term} />
      </dd>
    </div>
  );
}
