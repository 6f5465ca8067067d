import { formatDuration } from "../../base/index.ts";
import { createRun, type Advance, type Run } from "../../scenario/index.ts";
import { STOP_REASON_TEXT } from "../cancellation.ts";
import { printLine, formatThousands } from "./print.ts";

/** Number of events that can be replayed, evaluated and exported in a fraction of a second. */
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
 * Replays the start of an interrupted run that is too large to process within a second, and prints how to reproduce the
 * whole run.
 *
 * @param outputLabel - The output that will be generated from the replay, such as "The export".
 * @param isSimulated - Whether the simulation reached its end, in which case no `--until` hint is needed.
 */
export function replayPrefix(
  { scenario, seed, cluster }: Run,
  outputLabel: string,
  isSimulated: boolean,
): Run {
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
