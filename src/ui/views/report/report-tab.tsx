import { useMemo, useState, type ReactNode } from "react";
import { hashValue, withoutKeys } from "../../../base/index.ts";
import {
  defaultFormatOf,
  picturesOf,
  prose,
  REPORT_FORMATS,
  REPORT_OPTIONS,
  type ReportFormat,
  type ReportOptions,
} from "../../../reports/index.ts";
import type { RunInfo } from "../../../session/index.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { setView, useView } from "../../run/state/view-store.ts";
import { useExperiment } from "../../run/worker-pool/use-experiment.ts";
import { createPersistedStore } from "../../shared/browser/persisted-store.ts";
import {
  Form,
  OutlineButton,
  PrimaryButton,
  Select,
  TextButton,
  TextInput,
} from "../../shared/components/controls.tsx";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { docHash } from "../../shared/navigation/route.ts";
import { useIsUnsolvedExercise } from "../common/exercise-state.ts";
import { NextStep } from "../courses/next-step.tsx";
import { ExperimentProgress } from "../experiments/experiment-progress.tsx";
import { Markdown } from "../lesson/markdown.tsx";
import {
  downloadHtml,
  downloadReport,
  printReport,
  writeInWorkers,
  type ReportProgress,
  type WrittenReport,
} from "./write-report.ts";
import "./report-tab.css";

/** The user's edited reports, by a hash of the scenario's text, the seed, the format and its options. */
const useDrafts = createPersistedStore<Readonly<Record<string, unknown>>>("lightcone-report-drafts", {});

/** The key of the latest draft of each scenario and format, which finds a draft again after the scenario changes. */
const useLatestDrafts = createPersistedStore<Readonly<Record<string, unknown>>>(
  "lightcone-report-latest",
  {},
);

const NOT_STARTED: ReportProgress = {};

/** Shows a report on the open run, which the user can edit and download. */
export function ReportTab(): ReactNode {
  const info = useRun((state) => state.info);
  const isUnsolved = useIsUnsolvedExercise();
  return (
    <div className="center pane">
      <main className="report-tab">
        {isUnsolved ? (
          <p className="second">Find this run's bug first: a report would reveal it.</p>
        ) : (
          info !== undefined && <ChosenReport info={info} />
        )}
      </main>
    </div>
  );
}

function ChosenReport({ info }: { readonly info: RunInfo }): ReactNode {
  const fallback = useMemo(() => defaultFormatOf(info.text), [info.text]);
  const { format, options } = parseChoice(useView((state) => state.report) || fallback);
  const choice = formatChoice(format.name, options);
  const key = hashValue([info.text, info.seed, ...(choice === "postmortem" ? [] : [choice])]);
  const experiment = useExperiment(["report", key, info.fileName], NOT_STARTED, (pool, onProgress) =>
    writeInWorkers(format, options, info, runNow().source?.text, pool, onProgress),
  );
  const { step, progress, written, problems } = experiment.results;
  return (
    <>
      <Chooser format={format} options={options} />
      {written === undefined ? (
        <div className="report-pending stack">
          <h2>{format.label}</h2>
          <p className="second">
            {format.description} <a href={docHash(format.docPage ?? "reports")}>How it works</a>
          </p>
          {problems === undefined ? (
            <>
              {step !== undefined && experiment.phase === "running" && <p>{step}</p>}
              <ExperimentProgress
                experiment={experiment}
                runs={progress?.runs ?? 0}
                expected={progress?.expected}
              />
            </>
          ) : (
            <div role="alert">
              <Markdown
                text={problems
                  .map((problem) => `Cannot write this report: ${prose(problem.replace(/\.$/, ""))}.`)
                  .join("\n\n")}
                hasGlossary={false}
              />
            </div>
          )}
        </div>
      ) : (
        <Draft key={key} draftKey={key} subject={`${format.name} ${info.title}`} report={written} />
      )}
    </>
  );
}

interface Choice {
  readonly format: ReportFormat;
  readonly options: ReportOptions;
}

/** Parses `ViewState.report`. An unknown format falls back to the first one. */
function parseChoice(text: string): Choice {
  const [name, ...settings] = text.split(";");
  const format = REPORT_FORMATS.find((one) => one.name === name) ?? REPORT_FORMATS[0]!;
  const valueOf = (option: string): string | undefined =>
    settings.find((one) => one.startsWith(`${option}=`))?.slice(option.length + 1);
  return { format, options: Object.fromEntries(format.options?.map((one) => [one, valueOf(one)]) ?? []) };
}

function formatChoice(name: string, options: ReportOptions): string {
  const settings = Object.entries(options).flatMap(([option, value]) => (value ? `${option}=${value}` : []));
  return [name, ...settings].join(";");
}

function Chooser({ format, options }: Choice): ReactNode {
  const names = format.options ?? [];
  const apply = (form: HTMLFormElement): void => {
    const data = new FormData(form);
    const values = names.map((name) => [name, (data.get(name) as string).trim()] as const);
    setView({ report: formatChoice(format.name, Object.fromEntries(values)) });
  };
  const choose = (name: string): void =>
    setView({ report: formatChoice(name, parseChoice(formatChoice(name, options)).options) });
  return (
    <Form className="report-chooser actions" onSubmit={apply}>
      <label className="field">
        Format
        <Select
          value={format.name}
          options={REPORT_FORMATS.map(({ name, label }) => [name, label] as const)}
          onChange={choose}
        />
      </label>
      {names.map((name) => (
        <label key={`${name} ${options[name]}`} className="field" title={REPORT_OPTIONS[name].help}>
          {REPORT_OPTIONS[name].label}
          <TextInput
            name={name}
            maxLength={40}
            defaultValue={options[name]}
            placeholder={`such as ${REPORT_OPTIONS[name].example}`}
          />
        </label>
      ))}
      {names.length > 0 && <OutlineButton type="submit">Apply</OutlineButton>}
      <NextStep />
    </Form>
  );
}

function Draft({
  draftKey,
  subject,
  report,
}: {
  readonly draftKey: string;
  readonly subject: string;
  readonly report: WrittenReport;
}): ReactNode {
  const [isEditing, setEditing] = useState(false);
  const [discarded, setDiscarded] = useState<string>();
  const draft = useDrafts((drafts) => drafts[draftKey]);
  const markdown = typeof draft === "string" ? draft : report.markdown;
  const latestKey = useLatestDrafts((keys) => keys[subject]);
  const earlier = useDrafts((drafts) => (typeof latestKey === "string" ? drafts[latestKey] : undefined));
  const edited = { ...report, markdown };
  const pictures = useMemo(() => picturesOf(report), [report]);
  const save = (text: string): void => {
    setDiscarded(undefined);
    useDrafts.setState({ [draftKey]: text });
    useLatestDrafts.setState({ [subject]: draftKey });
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
        <OutlineButton onClick={() => printReport(edited)}>Print</OutlineButton>
        <OutlineButton onClick={() => downloadHtml(edited)}>Download HTML</OutlineButton>
        <PrimaryButton onClick={() => downloadReport(edited)}>Download with figures</PrimaryButton>
        {markdown !== report.markdown && <TextButton onClick={discard}>Discard edits</TextButton>}
        {discarded !== undefined && <TextButton onClick={() => save(discarded)}>Restore edits</TextButton>}
      </div>
      {markdown !== report.markdown ? (
        <p className="second">Your edits are in this browser and in downloads, but not in shared links.</p>
      ) : (
        typeof earlier === "string" &&
        latestKey !== draftKey && (
          <p className="second actions">
            You edited this report for another version of the scenario. This is a new draft.
            <CopyButton className="outline" text={earlier} itemName="earlier report">
              Copy your earlier text
            </CopyButton>
          </p>
        )
      )}
      {isEditing ? (
        <textarea
          aria-label="Report in Markdown"
          value={markdown}
          onChange={(event) => save(event.target.value)}
        />
      ) : (
        <article aria-label="Report">
          <Markdown text={markdown} hasGlossary={false} {...pictures} linkTarget="_blank" />
        </article>
      )}
    </>
  );
}
