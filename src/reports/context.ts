/** The contract between report formats and the front ends that run them. */
import type { Experiment, JobType, StudyPlan } from "../experiments/index.ts";
import type { AssumedSetting } from "../scenario/index.ts";
import type { ReportDocument, ReportSubject } from "./document.ts";
import type { ObservedRun, ObservedSource } from "./observe-run.ts";

/**
 * What a front end provides. Call one method at a time. Both reject if the report is canceled, and with an
 * `InvalidInputError` if the input is invalid.
 */
export interface ReportHost {
  /**
   * Runs an experiment to its end.
   *
   * @param label - What the progress display calls this step, such as "Testing causes and mitigations".
   */
  run<Job, Output>(
    experiment: Experiment<Job, NoInfer<Output>>,
    type: JobType<Job, Output>,
    label: string,
  ): Promise<void>;
  /** Calls `observeRun` in a worker. */
  observe(source: ObservedSource): Promise<ObservedRun>;
}

/** The options of all formats. Each is a flag of `lightcone report`, and a field and URL parameter of the Report tab. */
export const REPORT_OPTIONS = {
  growth: { label: "Growth", argument: "rate", help: "Growth of the load", example: "10%/month" },
  seeds: { label: "Seeds", argument: "n", help: "Number of seeds for the study", example: "20" },
} as const;

export type ReportOptionName = keyof typeof REPORT_OPTIONS;

/** The options as the user wrote them. The format that reads an option validates it. */
export type ReportOptions = { readonly [Name in ReportOptionName]?: string | undefined };

export interface ReportContext {
  readonly subject: ReportSubject;
  readonly host: ReportHost;
  readonly doc: ReportDocument;
  /** The scenario's title, as plain text. */
  readonly title: string;
  readonly seed: string;
  readonly options: ReportOptions;
  readonly assumedSettings: readonly AssumedSetting[];
  /** Set if the format `describesDecision` and the scenario has a study. `asWritten` lacks the decision's settings. */
  readonly study?: { readonly plan: StudyPlan; readonly asWritten: ReportContext };
}

export interface ReportFormat {
  /** The value of `--format`. */
  readonly name: string;
  /** The name of the document, which precedes the scenario's title. */
  readonly label: string;
  /** One sentence on what the document contains. */
  readonly description: string;
  /** The page in `docs/` that explains the format, without its extension. Default: `reports`. */
  readonly docPage?: string;
  /** The options that `write` reads. Any other option is an input error. */
  readonly options?: readonly ReportOptionName[];
  /** Whether all runs use the seeds 1, 2, 3 and so on, instead of `ReportContext.seed`. Default: false. */
  readonly hasOwnSeeds?: boolean;
  /** Whether the scenario's warnings follow, because `write` does not list them. Default: false. */
  readonly addsWarnings?: boolean;
  /** Whether `subject` and `doc` have the settings of the study's `decision`, if there is one. Default: false. */
  readonly describesDecision?: boolean;
  /** Whether a design document includes this format's sections. Default: false. */
  readonly isPartOfDesign?: boolean;
  /**
   * Returns Markdown blocks whose top headings are `##`, without the document's title.
   *
   * @throws InvalidInputError if an option is invalid, or if the format does not apply. It then says what to add.
   */
  readonly write: (context: ReportContext) => Promise<string[]>;
}
