import { useMemo, useState, type ReactNode } from "react";
import { hashValue, withoutKeys } from "../../../base/index.ts";
import { REPORT_FORMATS } from "../../../reports/index.ts";
import type { RunInfo } from "../../../session/index.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { useExperiment } from "../../run/worker-pool/use-experiment.ts";
import { createPersistedStore } from "../../shared/browser/persisted-store.ts";
import { OutlineButton, PrimaryButton, TextButton } from "../../shared/components/controls.tsx";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { docHash } from "../../shared/navigation/route.ts";
import { useIsUnsolvedExercise } from "../common/exercise-state.ts";
import { ExperimentProgress } from "../experiments/experiment-progress.tsx";
import { Markdown } from "../lesson/markdown.tsx";
import { downloadReport, writeInWorkers, type ReportProgress, type WrittenReport } from "./write-report.ts";
import "./report-tab.css";

/** The user's edited reports, by a hash of the scenario's text and the seed. */
const useDrafts = createPersistedStore<Readonly<Record<string, unknown>>>("lightcone-report-drafts", {});

const NOT_STARTED: ReportProgress = {};

/** Shows the postmortem of the open run, which the user can edit and download. */
export function ReportTab(): ReactNode {
  const info = useRun((state) => state.info);
  const isUnsolved = useIsUnsolvedExercise();
  return (
    <div className="center pane">
      <main className="report-tab">
        {isUnsolved ? (
          <p className="second">Find this run's bug first: a report would reveal it.</p>
        ) : (
          info !== undefined && <Postmortem info={info} />
        )}
      </main>
    </div>
  );
}

function Postmortem({ info }: { readonly info: RunInfo }): ReactNode {
  const key = hashValue([info.text, info.seed]);
  const experiment = useExperiment(["postmortem", key, info.fileName], NOT_STARTED, (pool, onProgress) =>
    writeInWorkers(REPORT_FORMATS[0]!, {}, info, runNow().source?.text, pool, onProgress),
  );
  const { progress, written } = experiment.results;
  if (written !== undefined) return <Draft key={key} draftKey={key} report={written} />;
  return (
    <div className="report-pending stack">
      <h2>Postmortem</h2>
      <p className="second">
        The scenario runs again without each fault, rule and policy, and with each mitigation, to find out
        which of them change the outcome. <a href={docHash("postmortems")}>How it works</a>
      </p>
      <ExperimentProgress experiment={experiment} runs={progress?.runs ?? 0} expected={progress?.expected} />
    </div>
  );
}

function Draft({
  draftKey,
  report,
}: {
  readonly draftKey: string;
  readonly report: WrittenReport;
}): ReactNode {
  const [isEditing, setEditing] = useState(false);
  const [discarded, setDiscarded] = useState<string>();
  const draft = useDrafts((drafts) => drafts[draftKey]);
  const markdown = typeof draft === "string" ? draft : report.markdown;
  const images = useMemo(
    () =>
      new Map(
        report.figures.map(({ name, svg }) => [
          encodeURIComponent(name),
          `data:image/svg+xml,${encodeURIComponent(svg)}`,
        ]),
      ),
    [report],
  );
  const save = (text: string): void => {
    setDiscarded(undefined);
    useDrafts.setState({ [draftKey]: text });
  };
  const discard = (): void => {
    setDiscarded(markdown);
    useDrafts.setState((drafts) => withoutKeys(drafts, [draftKey]), true);
  };
  return (
    <>
      <div className="report-tools actions">
        <OutlineButton onClick={() => setEditing(!isEditing)}>
          {isEditing ? "Preview" : "Edit text"}
        </OutlineButton>
        <CopyButton className="outline" text={markdown} itemName="report">
          Copy Markdown
        </CopyButton>
        <PrimaryButton onClick={() => downloadReport(report, markdown)}>Download with figures</PrimaryButton>
        {markdown !== report.markdown && <TextButton onClick={discard}>Discard edits</TextButton>}
        {discarded !== undefined && <TextButton onClick={() => save(discarded)}>Restore edits</TextButton>}
      </div>
      {isEditing ? (
        <textarea
          aria-label="Report in Markdown"
          value={markdown}
          onChange={(event) => save(event.target.value)}
        />
      ) : (
        <article aria-label="Report">
          <Markdown text={markdown} hasGlossary={false} images={images} linkTarget="_blank" />
        </article>
      )}
    </>
  );
}
