/** The messages that an experiment and its workers exchange through Redis. */

/** The data of a BullMQ job. */
export interface QueuedTask {
  /** The key of the stream that receives the result. */
  readonly stream: string;
  /** An encoded `JobBatch`. */
  readonly batch: string;
}

/** The key of an object that stands for a number that JSON cannot represent. */
const NUMBER_TAG = "$number";

/** Serializes plain data as JSON. Unlike `JSON.stringify`, it preserves NaN, -0 and the Infinity of an unbounded metric. */
export function encode(data: unknown): string {
  return JSON.stringify(data, (_, value: unknown) => {
    if (Object.is(value, -0)) return { [NUMBER_TAG]: "-0" };
    return typeof value === "number" && !Number.isFinite(value) ? { [NUMBER_TAG]: String(value) } : value;
  });
}

export function decode(text: string): unknown {
  // A reviver slows down parsing, and most messages do not need one.
  if (!text.includes(NUMBER_TAG)) return JSON.parse(text);
  return JSON.parse(text, (_, value: unknown) =>
    typeof value === "object" && value !== null && NUMBER_TAG in value ? Number(value[NUMBER_TAG]) : value,
  );
}
