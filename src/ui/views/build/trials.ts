import type { Data } from "./systems.ts";

/** How long a system stands still in a trial. */
const TRIAL = "3s";

interface Trial {
  readonly at: string;
  readonly pause: string;
}

const SECOND = 1_000_000;
/** Until then everybody has begun, and after it there is time to see who comes back. */
const FIRST_US = 3 * SECOND;
const REST_US = 20 * SECOND;

/** The pause in a document's faults with which its systems are tried. */
export function trialOf({ faults }: Data): Trial | undefined {
  return Array.isArray(faults) ? faults.findLast(isTrial) : undefined;
}

/** Names the faults that a trial's result describes. The data must have a trial. */
export function describeTrial(data: Data): string {
  const others = (data["faults"] as readonly unknown[]).length - 1;
  const more = others === 0 ? "" : `, with ${others} other ${others === 1 ? "fault" : "faults"}`;
  return `${trialOf(data)!.pause} paused for 3 s${more}`;
}

/** The same system, or another, is tried from now on; one trial replaces the last. */
export function withTrial(data: Data, pause: string, nowUs: number, untilUs: number): Data {
  const faults: readonly unknown[] = Array.isArray(data["faults"]) ? data["faults"] : [];
  const isLate = nowUs > untilUs - REST_US;
  const atUs = isLate ? FIRST_US : Math.max(FIRST_US, nowUs);
  const trial = { at: `${Math.ceil(atUs / 100_000) / 10}s`, pause, for: TRIAL };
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
  return typeof pause === "string" && length === TRIAL;
}
