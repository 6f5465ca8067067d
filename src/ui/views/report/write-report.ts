/** Writes a report on the open run in Web Workers, and packs it for a download. */
import { strToU8, zipSync } from "fflate";
import { formatInputError, InvalidInputError } from "../../../base/index.ts";
import { runExperiment, type ExperimentProgress } from "../../../experiments/index.ts";
import {
  observeRun,
  toHtml,
  writeReport,
  type Report,
  type ReportFormat,
  type ReportHost,
  type ReportOptions,
  type ReportSubject,
} from "../../../reports/index.ts";
import type { RunInfo } from "../../../session/index.ts";
import { startEngine } from "../../run/engine/engine.ts";
import type { WorkerPool } from "../../run/worker-pool/worker-pool.ts";
import { saveFile } from "../../shared/browser/save-file.ts";
import { galleryText, scenarioName } from "../../shared/catalog/scenarios.ts";
import { slugOf } from "../../shared/format/slug.ts";

export interface ReportProgress {
  /** What the current step does. */
  readonly step?: string;
  readonly progress?: ExperimentProgress | undefined;
  readonly written?: WrittenReport;
  /** Why the format does not apply to the scenario or rejects an option. */
  readonly problems?: readonly string[];
}

export interface WrittenReport extends Report {
  readonly subject: ReportSubject;
}

/** @param openedText - The scenario's text before settings and edits. */
export async function writeInWorkers(
  format: ReportFormat,
  options: ReportOptions,
  info: RunInfo,
  openedText: string | undefined,
  pool: WorkerPool,
  onProgress: (patch: ReportProgress) => void,
): Promise<void> {
  const subject = await subjectOf(format, info, openedText);
  const { title, params, seed, assumedSettings = [] } = info;
  const host = createHost(pool, onProgress);
  try {
    const report = await writeReport(format, {
      subject,
      host,
      title,
      params,
      seed,
      options,
      assumedSettings,
    });
    onProgress({ written: { ...report, subject } });
  } catch (error) {
    if (!(error instanceof InvalidInputError)) throw error;
    onProgress({
      problems: error.errors.map((one) =>
        one.line > 0 ? formatInputError(one).split("\n", 1)[0]! : one.problem,
      ),
    });
  }
}

function createHost(pool: WorkerPool, onProgress: (patch: ReportProgress) => void): ReportHost {
  const { signal } = pool;
  return {
    async run(experiment, type, step) {
      onProgress({ step, progress: undefined });
      await runExperiment(experiment, pool.executor(type), {
        signal,
        onProgress: (progress) => onProgress({ progress }),
      });
      signal.throwIfAborted();
    },
    async observe(source) {
      signal.throwIfAborted();
      onProgress({ step: "Drawing figures", progress: undefined });
      let crash: string | undefined;
      const engine = startEngine((message) => (crash = message));
      signal.addEventListener("abort", () => engine.stop());
      try {
        const observed = await engine.send((api) => observeRun(api, source));
        if (observed === undefined) throw new Error(crash ?? "The report was canceled.");
        return observed;
      } finally {
        engine.stop();
      }
    },
  };
}

async function subjectOf(
  format: ReportFormat,
  info: RunInfo,
  openedText: string | undefined,
): Promise<ReportSubject> {
  const { file, fileName, text, set, isEdited, title } = info;
  const common = {
    baseUrl: location.href.replace(/[?#].*/, ""),
    stem: `${slugOf(title) || "run"}.${format.name}`,
  };
  const name = scenarioName(file);
  if (name !== undefined && !isEdited && openedText !== undefined && openedText === (await galleryText(file)))
    return { ...common, source: { file, text: openedText, set }, argument: name, galleryName: name };
  return { ...common, source: { file: fileName, text, set: [] }, argument: fileName };
}

/** Saves a ZIP file with the Markdown, its figures and, unless it is built in, the scenario that its commands run. */
export function downloadReport({ subject, figures, markdown }: WrittenReport): void {
  const { stem, galleryName, argument, source } = subject;
  const files = [
    [`${stem}.md`, markdown],
    ...figures.map(({ name, svg }) => [name, svg] as const),
    ...(galleryName === undefined ? [[argument, source.text.replace(/^lesson:.*\r?\n?/m, "")] as const] : []),
  ];
  const zip = zipSync(Object.fromEntries(files.map(([name, text]) => [name, strToU8(text)])));
  saveFile(`${stem}.zip`, new Blob([zip], { type: "application/zip" }));
}

export function downloadHtml(report: WrittenReport): void {
  saveFile(`${report.subject.stem}.html`, new Blob([toHtml(report)], { type: "text/html" }));
}

/** Prints the report's HTML from a hidden frame, so that the paper has none of the app's controls. */
export function printReport(report: Report): void {
  // Some browsers return from `print` at once, so a frame stays until the next one replaces it.
  document.querySelector("iframe.report-print")?.remove();
  const frame = Object.assign(document.createElement("iframe"), {
    className: "report-print",
    srcdoc: toHtml(report),
  });
  frame.sandbox.add("allow-same-origin", "allow-modals");
  frame.addEventListener("load", () => frame.contentWindow!.print());
  document.body.append(frame);
}
