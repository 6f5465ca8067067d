/** Parses the times of an incident's records, and converts them to virtual time. */
import { parseDuration, shorten } from "../../base/index.ts";
import { reject, type Field } from "./csv.ts";

export interface Timestamp extends Field {
  /** An `offset` is a time in the run. A `date` counts from the Unix epoch, and a `time of day` from midnight. */
  readonly kind: "offset" | "date" | "time of day";
  /** Microseconds, as the clock of `zone` shows them. */
  readonly us: number;
  /** `UTC`, an offset such as `+02:00`, or an abbreviation such as `PST`. Empty if there is none. */
  readonly zone: string;
}

const SECOND_US = 1e6;
const DAY_US = 86_400 * SECOND_US;
/** A number of seconds from this value on (1973) is a Unix time. */
const MIN_UNIX_SECONDS = 1e8;
/** Larger values (from 2096) are more likely digits of a date than a Unix time. */
const MAX_UNIX_SECONDS = 4e9;
const MAX_STEP_BACK_US = 3_600 * SECOND_US;
const FORMS = ["90s", "22:52:10", "2024-03-01T22:52:10Z", "1709333530"];

/** A duration in several units, as Go and Prometheus write it: `1h5m`, `2m30s`. */
const COMPOUND = /^(?:T?\+)?(?:(\d{1,5})h ?)?(?:(\d{1,5})m(?:in)? ?)?(?:(\d{1,5}(?:\.\d+)?)s)?$/;
const CLOCK =
  /^(?:(\d{4})[-/](\d\d)[-/](\d\d)[T ])?(\d\d?):(\d\d)(?::(\d\d(?:\.\d+)?))?\s*(?:([AaPp])[Mm]\s*)?(Z|[A-Z]{3,5}|(?:UTC|GMT)?[+-]\d\d?(?::?\d\d)?)?$/;

/** @throws InvalidInputError if the field is not a time. */
export function parseTimestamp(field: Field): Timestamp {
  const timestamp = tryTimestamp(field);
  if (timestamp !== undefined) return timestamp;
  return reject(field.location, `unreadable time "${shorten(field.text)}"`, { accepted: FORMS });
}

function tryTimestamp(field: Field): Timestamp | undefined {
  const { text } = field;
  if (/^\d{1,19}(?:\.\d+)?$/.test(text)) {
    const value = Number(text);
    const compact = /^(20\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)?$/.exec(text);
    if (compact !== null) {
      const time = tryTimestamp({
        ...field,
        text: `${compact.slice(1, 4).join("-")}T${compact.slice(4).filter(Boolean).join(":")}`,
      });
      return time && { ...time, text };
    }
    if (value < MIN_UNIX_SECONDS)
      return { ...field, kind: "offset", us: Math.round(value * SECOND_US), zone: "" };
    // The magnitude tells whether the unit is a second, millisecond, microsecond or nanosecond.
    const perSecond = [1, 1e3, 1e6].find((one) => value / one < 1000 * MIN_UNIX_SECONDS) ?? 1e9;
    if (value / perSecond >= MAX_UNIX_SECONDS) return undefined;
    return { ...field, kind: "date", us: Math.round(value * (SECOND_US / perSecond)), zone: "UTC" };
  }
  const duration = parseDuration(text.replace(/^T?\+/, ""));
  if (duration.ok) return { ...field, kind: "offset", us: duration.value, zone: "" };
  const parts = COMPOUND.exec(text)?.slice(1) ?? [];
  if (parts.filter(Boolean).length > 1) {
    const total = parts.reduce((sum, part) => 60 * sum + Number(part || 0), 0);
    return { ...field, kind: "offset", us: Math.round(total * SECOND_US), zone: "" };
  }
  const [, year, month, day, hour, minute, second = "0", half, zone = ""] = CLOCK.exec(text) ?? [];
  if (
    hour === undefined ||
    Number(hour) > (half === undefined ? 23 : 12) ||
    Number(minute) > 59 ||
    Number(second) >= 61
  )
    return undefined;
  const date = `${year}-${month}-${day}`;
  const dayMs = year === undefined ? 0 : Date.parse(date);
  if (year !== undefined && (Number.isNaN(dayMs) || !new Date(dayMs).toISOString().startsWith(date)))
    return undefined;
  const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + (/p/i.test(half) ? 12 : 0);
  const seconds = (hours * 60 + Number(minute)) * 60 + Number(second);
  const us = dayMs * 1000 + Math.round(seconds * SECOND_US);
  return { ...field, kind: year === undefined ? "time of day" : "date", us, zone: normalizeZone(zone) };
}

function normalizeZone(zone: string): string {
  const [, sign, hours = "", minutes = "00"] = /([+-])(\d\d?):?(\d\d)?$/.exec(zone) ?? [];
  if (sign === undefined) return ["Z", "GMT"].includes(zone) ? "UTC" : zone;
  return Number(hours + minutes) === 0 ? "UTC" : `${sign}${hours.padStart(2, "0")}:${minutes}`;
}

/** Returns a zone's offset from UTC. Returns undefined for an abbreviation such as `IST` or `CST`, which is ambiguous. */
function offsetUsOf(zone: string): number | undefined {
  if (zone === "UTC") return 0;
  const [hours = NaN, minutes = NaN] = zone.slice(1).split(":").map(Number);
  const us = (zone.startsWith("-") ? -1 : 1) * (hours * 60 + minutes) * 60 * SECOND_US;
  return Number.isNaN(us) ? undefined : us;
}

/** Formats a date or a time of day so that `parseTimestamp` accepts it. */
export function formatTimestamp({ kind, us, zone }: Omit<Timestamp, keyof Field>): string {
  const iso = new Date(Math.floor(us / 1000)).toISOString().replace(/(?:\.000)?Z$/, "");
  if (kind === "date" && zone === "UTC") return `${iso}Z`;
  return `${kind === "date" ? iso : iso.slice(11)}${/^[A-Z]/.test(zone) ? " " : ""}${zone}`;
}

/**
 * Returns the recorded time, to the millisecond, that corresponds to a time in the run.
 *
 * @returns Undefined unless `view.incident.start` is a date or a time of day.
 */
export function recordedTimeAt(
  { start = "", speedup = 1 }: { readonly start?: string | undefined; readonly speedup?: number | undefined },
  runUs: number,
): string | undefined {
  const time = tryTimestamp({ text: start, location: { file: "", line: 0, column: 0 } });
  if (time === undefined || time.kind === "offset") return undefined;
  const ms = Math.round((time.us + runUs * speedup) / 1000);
  return Number.isNaN(new Date(ms).getTime()) ? undefined : formatTimestamp({ ...time, us: 1000 * ms });
}

/** Returns the same instant on the clock of another zone, or undefined if the difference is unknown. */
function inZone(time: Timestamp, zone: string): Timestamp | undefined {
  if (time.zone === zone) return time;
  const [from, to] = [offsetUsOf(time.zone), offsetUsOf(zone)];
  return from === undefined || to === undefined ? undefined : { ...time, us: time.us - from + to, zone };
}

const describeZone = (zone: string): string => (zone === "" ? "has no time zone" : `is in ${zone}`);

/**
 * Returns a parser for the consecutive times of one file. They must have the form and the time zone of the first. A time
 * of day is taken to be within 12 hours of the previous one, so a timeline can pass midnight.
 */
export function createTimeParser(): (field: Field) => Timestamp {
  let previous: Timestamp | undefined;
  let first: Timestamp | undefined;
  return (field) => {
    const time = parseTimestamp(field);
    first ??= time;
    const reference = (): string => `"${first!.text}" in line ${first!.location.line}`;
    if (time.kind !== first.kind)
      reject(field.location, `mixed time formats: "${time.text}" does not have the form of ${reference()}`);
    if (time.zone !== first.zone) {
      const converted = time.zone === "" ? { ...time, zone: first.zone } : inZone(time, first.zone);
      const problem = `mixed time zones: "${time.text}" ${describeZone(time.zone)}, but ${reference()} ${describeZone(first.zone)}`;
      reject(field.location, problem, converted && { nearest: formatTimestamp(converted) });
    }
    const us = time.kind === "time of day" && previous ? nearestDay(time.us, previous.us) : time.us;
    // A row can be slightly out of order, but a long step back may be a gap of more than 12 hours.
    if (time.kind === "time of day" && previous !== undefined && previous.us - us > MAX_STEP_BACK_US)
      reject(
        field.location,
        `ambiguous time: "${time.text}" could be before or after "${previous.text}"; add the dates`,
      );
    return (previous = { ...time, us });
  };
}

/** Shifts a time by whole days, to within 12 hours of `nearUs`. */
function nearestDay(us: number, nearUs: number): number {
  return us + Math.round((nearUs - us) / DAY_US) * DAY_US;
}

/**
 * Returns the value of `start` on the clock of a file whose earliest time is `first`.
 *
 * @throws InvalidInputError if the two cannot be compared.
 */
export function startUsFor(start: Timestamp, first: Timestamp): number {
  const subject = `the start of the run, ${start.text},`;
  if ((start.kind === "offset") !== (first.kind === "offset"))
    reject(first.location, `mixed time formats: ${subject} cannot be compared with "${first.text}"`);
  const converted = inZone(start, first.zone);
  if (converted === undefined)
    return reject(
      first.location,
      `mixed time zones: "${first.text}" ${describeZone(first.zone)}, but ${subject} ${describeZone(start.zone)}; give a start in the file's time zone`,
    );
  return (start.kind === "date" && first.kind === "date") || start.kind === "offset"
    ? converted.us
    : nearestDay(converted.us, first.us);
}
