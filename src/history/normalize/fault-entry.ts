import type { RawEntry } from "./raw-entry.ts";
import type { Value } from "../value.ts";

/** A nemesis entry: one fault injection step, stored separately from the history. */
export interface FaultEntry {
  /** The step's name, such as `start-partition` or `kill`. */
  readonly f: string;
  readonly value: Value;
  readonly timeUs?: number;
  /** One-based line number. */
  readonly line: number;
}

/** Converts a raw nemesis entry. Invalid fields are ignored instead of reported. */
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
