import type { Data } from "./systems.ts";

/** Duration of a trial: the pause fault that the builder injects to test whether the system recovers. */
const TRIAL_DURATION = "3s";

interface Trial {
  readonly at: string;
  readonly pause: string;
}

const SECOND = 1_000_000;
/**
 * `EARLIEST_START_US` is the earliest start of a trial pause, by which time all components are running.
 * `RECOVERY_WINDOW_US` is the time reserved at the end of the run to observe recovery.
 */
const EARLIEST_START_US = 3 * SECOND;
const RECOVERY_WINDOW_US = 20 * SECOND;

/** Returns the scenario's trial pause fault, if any. */
export function trialOf({ faults }: Data): Trial | undefined {
  return Array.isArray(faults) ? faults.findLast(isTrial) : undefined;
}

/** Describes the faults that a trial's result applies to. The scenario must have a trial. */
export function describeTrial(data: Data): string {
  const others = (data["faults"] as readonly unknown[]).length - 1;
  const suffix = others === 0 ? "" : `, with ${others} other ${others === 1 ? "fault" : "faults"}`;
  return `${trialOf(data)!.pause} paused for 3 s${suffix}`;
}

/**
 * Returns the scenario with a trial that pauses the given system, replacing any previous trial. The pause starts at
 * `nowUs` if that leaves enough time to observe recovery.
 */
export function withTrial(data: Data, pause: string, nowUs: number, untilUs: number): Data {
  const faults: readonly unknown[] = Array.isArray(data["faults"]) ? data["faults"] : [];
  const isLate = nowUs > untilUs - RECOVERY_WINDOW_US;
  const atUs = isLate ? EARLIEST_START_US : Math.max(EARLIEST_START_US, nowUs);
  const trial = { at: `${Math.ceil(atUs / 100_000) / 10}s`, pause, for: TRIAL_DURATION };
  const last = faults.findLastIndex(isTrial);
  return { ...data, faults: last < 0 ? [...faults, trial] : faults.with(last, trial) };
}

export function withoutTrial(data: Data): Data {
  const { faults, ...rest } = data;
  const trial = trialOf(data);
  const others = Array.isArray(faults) ? faults.filter((fault) => fault !== trial) : [];
  return others.length === 0 ? rest : { ...rest, faults: others };
}

function isTrial(fault: unknown): fault is Trial {
  const { pause, for: length } = (fault ?? {}) as Data;
  return typeof pause === "string" && length === TRIAL_DURATION;
}
