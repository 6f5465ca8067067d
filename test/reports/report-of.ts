import { basename } from "node:path";
import { InvalidInputError } from "../../src/base/index.ts";
import { createInlineExecutor, runExperiment, type SweepSource } from "../../src/experiments/index.ts";
import {
  observeRun,
  REPORT_FORMATS,
  writeReport,
  type Report,
  type ReportHost,
  type ReportOptions,
} from "../../src/reports/index.ts";
import { createSession } from "../../src/session/index.ts";

export const BASE_URL = "https://example.com/app/";

const now = (): number => 0;

const host: ReportHost = {
  async run(experiment, type) {
    await runExperiment(experiment, createInlineExecutor(type, now));
  },
  observe: (source) => observeRun(createSession(now), source),
};

/** Writes a report on the calling thread. The programs must be loaded. */
export async function reportOf(
  format: string,
  source: SweepSource,
  { galleryName, ...options }: ReportOptions & { readonly galleryName?: string | undefined } = {},
): Promise<Report> {
  const opened = await createSession(now).open(source);
  if (!opened.ok) throw new InvalidInputError(opened.error);
  const { title, params, seed, assumedSettings = [] } = opened.value;
  const argument = basename(source.file);
  const subject = { source, argument, galleryName, baseUrl: BASE_URL, stem: basename(argument, ".yaml") };
  return writeReport(
    REPORT_FORMATS.find(({ name }) => name === format)!,
    { subject, host, title, params, seed, options, assumedSettings },
  );
}
