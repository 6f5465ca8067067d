import type { RawEntry } from "./raw-entry.ts";
import type { Value } from "../value.ts";

/** An entry of the nemesis: a step of fault injection, kept beside the history. */
export interface FaultEntry {
  /** The step's name: `start-partition`, `kill`, … */
  readonly f: string;
  readonly value: Value;
  readonly timeUs?: number;
  /** Counts from 1. */
  readonly line: number;
}

/** Nothing of such an entry has to make sense: what does not is left out. */
export function toFaultEntry({ fields }: RawEntry, line: number): FaultEntry {
  const { f, value, time, timeUs } = fields;
  const us = typeof timeUs === "number" ? timeUs : typeof time === "number" ? time / 1000 : undefined;
  return {
    f: typeof f === "string" ? f.replace(/^:/, "") : "fault",
    value: value ?? null,
    ...(us === undefined ? {} : { timeUs: us }),
    line,
  };
}
