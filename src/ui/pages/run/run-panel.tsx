import type { ReactNode } from "react";
import { CompareButton } from "../../views/compare/compare-button.tsx";
import { Seed } from "../../views/editor/on-demand.tsx";
import { ParametersPanel } from "../../views/inspector/inspector.tsx";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { EditButton } from "../../views/topology/editing/edit-on-demand.tsx";
import { useRun } from "../../run/state/run-store.ts";
import { setView } from "../../run/state/view-store.ts";
import { OpenFile } from "../../views/file-import/open-file.tsx";
import { useFingerprint } from "./use-fingerprint.ts";

/** Phone-only panel with the parameters and the controls that do not fit in the header. */
export function RunPanel(): ReactNode {
  const seed = useRun((state) => state.info?.seed);
  const fingerprint = useFingerprint();
  return (
    <>
      <ParametersPanel />
      <section className="panel run-panel">
        <h2 className="panel-label">This run</h2>
        <dl className="facts">
          <div className="long">
            <dt>seed</dt>
            <dd>{seed !== undefined && <Seed seed={seed} />}</dd>
          </div>
          <div className="long">
            <dt>fingerprint</dt>
            <dd>
              <code>{fingerprint.text}</code>
              {fingerprint.isKnown && <CopyButton text={fingerprint.text} itemName="fingerprint" />}
            </dd>
          </div>
        </dl>
        <p className="run-links">
          <button type="button" className="outline" onClick={() => setView({ tab: "scenario" })}>
            Edit as text
          </button>
          <EditButton className="outline" />
          <CompareButton className="outline" />
          <OpenFile className="outline" />
          <a className="button outline" href="#/gallery">
            Gallery
          </a>
        </p>
      </section>
    </>
  );
}
