import { once } from "node:events";
import { createRun, type Advance, type Run } from "../../scenario/index.ts";
import { exportFactsOf, type ExportInput } from "../../session/index.ts";
import { pollSignals, STOP_REASON_TEXT, type Cancellation } from "../cancellation.ts";
import { checkPartialOverwrite, markPartial, unmarkPartial, type AtomicFile } from "./atomic-file.ts";
import { formatThousands, printLine } from "./print.ts";
import type { ResultRecord } from "../../experiments/index.ts";
import { writeSidecar } from "../results/result-record.ts";
import { formatDuration } from "../../base/index.ts";

export interface ExportedRun {
  readonly run: Run;
  readonly outcome: Advance;
  readonly record: ResultRecord;
}

/**
 * Writes an export to `target`, or to stdout with backpressure. `partsOf` generates the export as a sequence of text
 * chunks.
 *
 * A signal such as Ctrl+C can interrupt the export of a large run. A regular file is then rewritten with only the run's
 * first events, so that it is still valid. Output that cannot be rewritten, such as stdout, is cut off after the
 * current chunk.
 *
 * A file is incomplete if either the simulation or the export stopped early. Such a file gets the marker file
 * `NAME.incomplete`, and is discarded if it would replace a complete file.
 */
export async function writeExport(
  target: AtomicFile | undefined,
  partsOf: (facts: ExportInput) => Generator<string>,
  { run, outcome, record }: ExportedRun,
  cancellation: Cancellation,
): Promise<void> {
  const file = target?.regularFile;
  const keepsEarlierFile = (): boolean => {
    const refusal = file === undefined ? undefined : checkPartialOverwrite(file);
    if (refusal === undefined) return false;
    target!.abandon();
    printLine(refusal, true);
    return true;
  };
  let isPartial = outcome !== "done";
  if (isPartial && keepsEarlierFile()) return;
  let hasStarted = false;
  const write = async (text: string): Promise<void> => {
    hasStarted = true;
    if (target !== undefined) target.write(text);
    else if (!process.stdout.write(text))
      await Promise.race([once(process.stdout, "drain"), cancellation.whenCanceled]);
  };
  const writeUntilSignal = async (parts: Generator<string>): Promise<boolean> => {
    // The first `parts.next()` call also sets up the export format, which can be slow, so let Ctrl+C abort it midway.
    // Later calls are quick, so polling for signals between them is enough.
    let part =
      cancellation.why === undefined ? await cancellation.runInterruptibly(() => parts.next()) : undefined;
    while (part !== undefined) {
      if (part.done === true) return true;
      await write(part.value);
      await pollSignals();
      part = cancellation.why === undefined ? parts.next() : undefined;
    }
    return false;
  };
  // `exportFactsOf` scans the whole trace, which is slow. Call it inside the generator, so that it runs only when the
  // first chunk of output is requested and a signal can skip or abort it.
  const parts = (function* () {
    yield* partsOf(exportFactsOf(run, outcome));
  })();
  if (run.cluster.events <= PREFIX_EVENTS) for (const part of parts) await write(part);
  else if (!(await writeUntilSignal(parts))) {
    if (keepsEarlierFile()) return;
    isPartial = true;
    if (!hasStarted || target?.rewind() === true)
      for (const part of partsOf(exportFactsOf(replayPrefix(run, "The file", outcome === "done"), "running")))
        await write(part);
    else printLine("The output was cut off while it was being written, so it may not be a valid file.", true);
  }
  target?.finish();
  if (file === undefined) return;
  (isPartial ? markPartial : unmarkPartial)(file);
  writeSidecar(file, isPartial ? { ...record, digest: null } : record);
}

/**
 * Maximum number of events in the shortened export that is written after a signal interrupts a larger one. This many
 * events can be replayed, evaluated and exported in a fraction of a second.
 */
export const PREFIX_EVENTS = 5_000;

/** Wall-clock limit for replaying the first events of an interrupted run, in milliseconds. */
const PREFIX_MS = 300;

/** Number of events between clock reads. An event can take milliseconds if a metric is updated after each one. */
const STEP_EVENTS = 16;

/**
 * Advances a run until the first of these limits:
 *
 * - The run has executed `maxEvents` events in total.
 * - Virtual time reaches `untilUs`. Default: the run's next sample time.
 * - `performance.now()` passes `endMs`.
 *
 * How a run is divided into such slices does not affect its result.
 */
export function advanceSlice(
  run: Run,
  maxEvents: number,
  endMs: number,
  shouldStop = (): boolean => false,
  untilUs = run.cluster.samples.nextUs,
): Advance {
  const { cluster } = run;
  for (;;) {
    const stepEnd = Math.min(maxEvents, cluster.events + STEP_EVENTS);
    const outcome = run.advance({ maxEvents: stepEnd, untilUs, shouldStop });
    const isAtLimit = cluster.events < stepEnd || stepEnd === maxEvents;
    if (outcome !== "running" || isAtLimit || performance.now() > endMs) return outcome;
  }
}

/**
 * Simulates only the start of a run again, for at most `PREFIX_EVENTS` events or `PREFIX_MS` of wall-clock time. After
 * Ctrl+C, this short run is exported in place of the full one, so that the command can exit within a second. Also tells
 * the user how many events the output covers.
 *
 * @param outputLabel - The name of the output in that message, such as "The export".
 * @param isSimulated - Whether the full simulation had finished before Ctrl+C. If false, the message also tells the
 *   user how to reproduce the interrupted run with `--until`.
 */
function replayPrefix({ scenario, seed, cluster }: Run, outputLabel: string, isSimulated: boolean): Run {
  const prefix = createRun(scenario, { seed, untilUs: cluster.spec.untilUs, record: "full", trace: "full" });
  const maxEvents = Math.min(PREFIX_EVENTS, cluster.events);
  const endMs = performance.now() + PREFIX_MS;
  let outcome: Advance = "running";
  while (outcome === "running" && prefix.cluster.events < maxEvents && performance.now() < endMs)
    outcome = advanceSlice(prefix, maxEvents, endMs);
  const hint = isSimulated ? "" : `; --until ${formatDuration(cluster.nowUs)} reproduces all of them`;
  printLine(
    `Stopped ${STOP_REASON_TEXT.interrupted} after ${formatThousands(cluster.events)} events. ${outputLabel} covers only the first ${formatThousands(prefix.cluster.events)} events${hint}.`,
    true,
  );
  return prefix;
}
