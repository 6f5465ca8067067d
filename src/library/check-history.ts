import * as z from "zod";
import { parseDuration } from "../base/index.ts";
import type { Value } from "../history/index.ts";
import {
  checkHistory as checkEntries,
  type CheckOptions,
  type CheckReport,
  type RecordedEntry,
} from "../checkers/report/index.ts";
import { positiveDuration } from "../runtime/index.ts";
import { invalid, parseOptions } from "./options.ts";

export interface CheckHistoryOptions {
  /** The data type, such as `register`, `counter` or `list-append`. Default: inferred from the operations. */
  readonly model?: string;
  /** Consistency models separated by commas, or `all`. Default: `linearizable`, or `strict-serializable` for transactions. */
  readonly consistency?: string;
  /** Also checks bounded staleness: a number of versions, or a duration such as `"50ms"`. */
  readonly maxStaleness?: number | string;
  /**
   * The initial value of every key, such as `0`, or a map with a value for each key, such as `{ x: 1, y: 2 }`. Default:
   * null.
   */
  readonly initial?: Value;
  /** Whether values are `[key, value]` pairs, as in `jepsen.independent`. Default: inferred from the values. */
  readonly independent?: boolean;
  /** Wall-clock limit, such as `"10s"`. Default: a step limit, which gives the same verdict on every machine. */
  readonly timeLimit?: string;
}

const shape = {
  model: z.string().optional(),
  consistency: z.string().optional(),
  maxStaleness: z
    .union([z.int().min(0), z.string()], { error: "expected a number of versions or a duration" })
    .optional(),
  initial: z.json().optional(),
  independent: z.boolean().optional(),
  timeLimit: positiveDuration.optional(),
};

/**
 * Checks a recorded history against a consistency model, like `lightcone check`. A violation is reported in `verdict` and `why`.
 *
 * @param history - An array of entries, or the contents of a history file in any supported format.
 * @throws InvalidInputError if the history is malformed or an option is invalid.
 */
export function checkHistory(
  history: readonly RecordedEntry[] | string | Uint8Array,
  options: CheckHistoryOptions = {},
): CheckReport {
  const { model, consistency, maxStaleness, initial, independent, timeLimit } = parseOptions(shape, options);
  return checkEntries(history, model, consistency, {
    formatInitial: (value) => `\`initial: ${JSON.stringify(value)}\``,
    ...(maxStaleness === undefined ? {} : { staleBy: toStalenessBound(maxStaleness) }),
    ...(initial === undefined ? {} : { initial }),
    ...(independent === undefined ? {} : { independent }),
    ...(timeLimit === undefined ? {} : { timeUs: timeLimit, clock: () => performance.now() }),
  });
}

function toStalenessBound(bound: number | string): NonNullable<CheckOptions["staleBy"]> {
  if (typeof bound === "number") return { versions: bound };
  const us = parseDuration(bound);
  if (!us.ok) throw invalid("maxStaleness", us.error.problem);
  return { us: us.value };
}
