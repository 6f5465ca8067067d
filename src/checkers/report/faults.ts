import { addToGroup, shorten } from "../../base/index.ts";
import { toKeyString, type FaultEntry } from "../../history/index.ts";

/** An injected fault, from the nemesis step that started it to the step that ended it. */
export interface Fault {
  /** The name used in the file, such as `partition`, `kill` or `bump-clock`. A bare `start` is named `fault`. */
  readonly name: string;
  /** The fault's targets or other details from the nemesis, truncated. */
  readonly text?: string;
  readonly fromLine: number;
  readonly fromUs?: number;
  /** Absent if the fault never ended. */
  readonly toLine?: number;
  readonly toUs?: number;
}

/** Maps a nemesis step to the faults that it ends. `stop-x` and `x-stop` implicitly end `x`. */
const ENDS: Readonly<Record<string, readonly string[]>> = {
  stop: ["fault"],
  heal: ["partition", "cut", "isolate", "split", "drop", "fault"],
  resume: ["pause", "suspend"],
  restart: ["kill", "crash"],
  start: ["kill", "crash"],
  reset: ["bump", "strobe", "skew", "scramble"],
  "reset-clock": ["bump-clock", "strobe-clock", "skew-clock"],
};

/** Converts nemesis entries to faults, ordered by start. */
export function toFaults(entries: readonly FaultEntry[]): Fault[] {
  const faults: Fault[] = [];
  const open = new Map<string, number[]>();
  for (const { first, last } of toSteps(entries)) {
    const ended = namesEndedBy(first.f).filter((name) => open.has(name));
    const end = { toLine: last.line, ...(last.timeUs === undefined ? {} : { toUs: last.timeUs }) };
    for (const name of ended) {
      for (const faultIndex of open.get(name)!) faults[faultIndex] = { ...faults[faultIndex]!, ...end };
      open.delete(name);
    }
    if (ended.length > 0) continue;
    const name = first.f === "start" ? "fault" : first.f.replace(/^start-|-start$/, "");
    addToGroup(open, name, faults.length);
    faults.push({ name, ...textOf(last.value ?? first.value), ...beginningOf(first) });
  }
  return faults;
}

interface Step {
  readonly first: FaultEntry;
  readonly last: FaultEntry;
}

/** Pairs up nemesis entries. Jepsen logs each step twice: when it starts and when it completes. */
function toSteps(entries: readonly FaultEntry[]): Step[] {
  const steps: Step[] = [];
  for (let at = 0; at < entries.length; at++) {
    const first = entries[at]!;
    const isPaired = entries[at + 1]?.f === first.f;
    if (isPaired) at++;
    steps.push({ first, last: entries[at]! });
  }
  return steps;
}

function namesEndedBy(f: string): readonly string[] {
  const stopped = /^(?:stop|heal|end)-(.+)$|^(.+)-(?:stop|heal|end)$/.exec(f);
  const name = stopped?.[1] ?? stopped?.[2];
  return [...(Object.hasOwn(ENDS, f) ? ENDS[f]! : []), ...(name === undefined ? [] : [name])];
}

function textOf(value: FaultEntry["value"]): Pick<Fault, "text"> {
  return value === null ? {} : { text: shorten(toKeyString(value)) };
}

function beginningOf({ line, timeUs }: FaultEntry): Pick<Fault, "fromLine" | "fromUs"> {
  return timeUs === undefined ? { fromLine: line } : { fromLine: line, fromUs: timeUs };
}
