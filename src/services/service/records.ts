/** Writes and reads records with a service's schema versions. See docs/schemas.md. */
import { hashToUnit } from "../../base/index.ts";
import {
  payloadOf,
  READ_OUTCOMES,
  schemaOf,
  toCanonicalJson,
  type EncodedRecord,
  type OptionProblem,
  type Value,
} from "../../runtime/index.ts";
import type { ServiceOptions } from "./options.ts";
import type { ServiceState } from "./state.ts";

/** Returns a value as the service writes it. Null stays null, because it deletes a key. */
export function encode({ options: { writerSchema } }: ServiceState, value: Value): Value {
  if (writerSchema === undefined || value === null) return value;
  return { $schema: writerSchema, value: payloadOf(value) } satisfies EncodedRecord;
}

/**
 * Reads a record with the service's `readerSchema`, and counts the outcome.
 *
 * @returns The value inside the record, or undefined if the record is rejected. Anything that is not a record of the
 *   reader's schema is returned as it is.
 */
export function decode(state: ServiceState, value: Value): Value | undefined {
  const { readerSchema, linked } = state.options;
  if (readerSchema === undefined) return value;
  const resolution = linked!.resolutions![readerSchema]![schemaOf(value) ?? ""];
  if (resolution === undefined) return value;
  const payload = payloadOf(value);
  // The value selects the contents of the fields, so that every read of a record sees the same contents.
  const position = hashToUnit(toCanonicalJson(payload));
  const outcomes = resolution.map((field) => field[Math.floor(position * field.length)]);
  const outcome = READ_OUTCOMES.findLast((one) => outcomes.includes(one)) ?? "correct";
  (state.recordsRead ??= { correct: 0, defaulted: 0, misread: 0, rejected: 0 })[outcome]++;
  return outcome === "rejected" ? undefined : payload;
}

/** Reports the schema versions that the scenario does not define. */
export function schemaNameProblems(options: ServiceOptions): OptionProblem[] {
  const { linked } = options;
  if (linked === undefined || linked.resolutions === null) return [];
  const names = Object.keys(linked.resolutions ?? {});
  return (["readerSchema", "writerSchema"] as const).flatMap((option) => {
    const found = options[option];
    if (found === undefined || names.includes(found)) return [];
    const accepted = names.length > 0 ? names : ["a version under the top-level key `schemas`"];
    return { option, problem: `unknown schema version "${found}"`, found, accepted, names };
  });
}
