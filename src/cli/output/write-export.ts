import { once } from "node:events";
import { type Advance, type Run } from "../../scenario/index.ts";
import { exportFactsOf, type ExportInput } from "../../session/index.ts";
import { pollSignals, type Cancellation } from "../cancellation.ts";
import { PREFIX_EVENTS, replayPrefix } from "./interrupted-run.ts";
import { markPartial, checkPartialOverwrite, unmarkPartial } from "./partial-result.ts";
import { printLine } from "./print.ts";
import type { AtomicFile } from "./atomic-file.ts";
import type { ResultRecord } from "../../experiments/index.ts";
import { writeSidecar } from "../results/result-record.ts";

export interface ExportedRun {
  readonly run: Run;
  readonly outcome: Advance;
  readonly record: ResultRecord;
}

/**
 * Writes an export to `target`, or to stdout with backpressure.
 *
 * If a signal interrupts the export of a large run, the output is rewritten with only the run's first events, so that
 * the file is still valid. Output that cannot be rewound, such as stdout, ends after the current part instead. The file
 * of an unfinished run is marked as partial and never replaces a complete file.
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
    // Generating the first part includes the format's setup, which can be slow, so it runs interruptibly. Later parts
    // are quick, so polling for signals between them is enough.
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
  // Collecting the export input scans the whole trace, so defer it to the first part, which a signal can skip or abort.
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
  writeSidecar(file, record);
}
