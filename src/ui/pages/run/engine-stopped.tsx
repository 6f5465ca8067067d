import type { ReactNode } from "react";
import { openRun, restartEngine } from "../../run/engine/run-controller.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import { PrimaryButton, TextButton } from "../../shared/components/controls.tsx";
import { useRun } from "../../run/state/run-store.ts";
import "./trouble.css";

/** Reports an internal error with its message, the event at which it occurred, and a command that reproduces it. */
export function EngineStopped(): ReactNode {
  const bug = useRun((state) => state.bug);
  const info = useRun((state) => state.info);
  const source = useRun((state) => state.source);
  return (
    <section className="error-panel alone" role="alert" aria-label="The engine stopped">
      <h2>The engine stopped. This is a bug in Lightcone, not in your scenario.</h2>
      <p className="error-panel-message">
        <code>{bug?.message}</code>
      </p>
      {info !== undefined && (
        <p>
          It stopped after event {formatInteger(Math.max(0, bug?.event ?? 0))} with seed {info.seed}. To
          reproduce it, run <code>{info.command}</code>{" "}
          <CopyButton text={info.command} itemName="the command" />
        </p>
      )}
      {source !== undefined && (
        <>
          <p>Your work is kept. If the engine stops again, download the scenario.</p>
          <p className="actions">
            <PrimaryButton onClick={() => void restartEngine()}>Restart the engine</PrimaryButton>
            <DownloadButton text={info?.text ?? source.text} fileName={info?.fileName ?? "scenario.yaml"}>
              Download the scenario
            </DownloadButton>
            {info !== undefined && info.branches.length > 1 && (
              <TextButton onClick={() => void openRun(source)}>Restart without my edits</TextButton>
            )}
          </p>
        </>
      )}
    </section>
  );
}
