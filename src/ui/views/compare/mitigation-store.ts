/** Runs the comparison of mitigations in Web Workers. Its results stay when the user leaves the Compare tab. */
import { create } from "zustand";
import {
  DEFAULT_MITIGATION_SEEDS,
  MitigationComparison,
  mitigationJobs,
  runExperiment,
  type ExperimentProgress,
  type MitigationOutput,
  type MitigationRanking,
} from "../../../experiments/index.ts";
import type { RunInfo } from "../../../session/index.ts";
import { startWorkerPool, type WorkerPool } from "../../run/worker-pool/worker-pool.ts";

interface MitigationState {
  /** The scenario text and seed that the results belong to. */
  readonly subject: string;
  readonly seeds: number;
  /** `paused` means that the user left the tab, so the runs resume on return. */
  readonly phase: "running" | "paused" | "done" | "canceled" | "failed";
  readonly ranking?: MitigationRanking | undefined;
  readonly progress?: ExperimentProgress | undefined;
  /** An estimate of the remaining wall-clock time. */
  readonly remainingMs?: number | undefined;
  readonly error?: string | undefined;
}

export const useMitigations = create<MitigationState>(() => ({
  subject: "",
  seeds: DEFAULT_MITIGATION_SEEDS,
  phase: "paused",
}));

export const subjectOf = ({ text, seed }: RunInfo): string => `${seed}\n${text}`;

let pool: WorkerPool | undefined;
/** The subjects whose comparison has started to produce results. */
const compared = new Set<string>();

export const hasMitigations = (info: RunInfo): boolean => compared.has(subjectOf(info));

/** The comparison that the user canceled last. It stays canceled when the user returns to it from another branch. */
let canceled: MitigationState | undefined;

/** Starts or resumes the comparison for a run, unless it has ended. */
export function openMitigations(info: RunInfo): void {
  const { subject, phase } = useMitigations.getState();
  if (canceled?.subject === subjectOf(info)) useMitigations.setState(canceled);
  else if (subject !== subjectOf(info) || phase === "paused") startMitigations(info);
}

export function startMitigations(info: RunInfo, seeds = useMitigations.getState().seeds): void {
  pool?.stop();
  const subject = subjectOf(info);
  if (canceled?.subject === subject) canceled = undefined;
  if (subject !== useMitigations.getState().subject)
    useMitigations.setState({ ranking: undefined, progress: undefined });
  useMitigations.setState({ subject, seeds, phase: "running", remainingMs: undefined });
  const own = (pool = startWorkerPool());
  const comparison = new MitigationComparison({ seeds, diagnosedSeed: info.seed });
  const jobs = mitigationJobs({ file: info.file, text: info.text, set: [] });
  const startMs = performance.now();
  const outputs: MitigationOutput[] = [];
  const onResults = (results: readonly MitigationOutput[]): void => void outputs.push(...results);
  const onProgress = (progress: ExperimentProgress): void => {
    compared.add(subject);
    const computed = progress.runs - own.cachedJobs;
    const remainingMs =
      computed < 3
        ? undefined
        : ((performance.now() - startMs) / computed) * (progress.expected - progress.runs);
    useMitigations.setState({
      progress,
      remainingMs,
      ranking: comparison.result(outputs.filter((output) => output.kind === "run")),
    });
  };
  runExperiment(comparison, own.executor(jobs), { signal: own.signal, onProgress, onResults }).then(
    () => own.signal.aborted || stopMitigations("done"),
    (error: unknown) =>
      own.signal.aborted || stopMitigations("failed", error instanceof Error ? error.message : String(error)),
  );
}

export function stopMitigations(phase: MitigationState["phase"], error?: string): void {
  if (useMitigations.getState().phase !== "running") return;
  pool?.stop();
  useMitigations.setState({ phase, error });
  if (phase === "canceled") canceled = useMitigations.getState();
}
