/** Reads a time series from a CSV file or from the response to a Prometheus range query. */
import {
  groupDigits,
  isRecord,
  InvalidInputError,
  pluralize,
  shorten,
  unknownName,
} from "../../base/index.ts";
import { RATE_UNIT } from "../../scenario/index.ts";
import { findJsonLocation, parseJsonText } from "../../history/index.ts";
import { checkFieldCount, convertAll, isHeader, readCsv, reject, type Field, type Location } from "./csv.ts";
import { createTimeParser, type Timestamp } from "./timestamps.ts";
import { factorOf, findDecimalMark, parseValue, type DecimalMark } from "./values.ts";

export interface Sample {
  readonly time: Timestamp;
  readonly value: number;
}

/** How Prometheus and dashboards write a sample that has no value. */
const MISSING = /^(?:|NaN|[+-]?Inf|null|undefined)$/;

/**
 * Reads one series, in order of time. Samples without a finite value are left out, and `notes` counts them.
 *
 * @param select - The name of a CSV column, or a part of a Prometheus series' labels. Required if there are several.
 * @param unit - The unit to which values with a unit are converted.
 * @throws InvalidInputError for unreadable or duplicate samples.
 */
export function readSamples(
  text: string,
  file: string,
  select: string | undefined,
  unit: string,
): { samples: Sample[]; notes: string[] } {
  const {
    readers,
    mark,
    name = "",
  } = (/^\s*[{[]/.test(text) ? readPrometheus : readColumn)(text, file, select);
  const stated = unitIn(name, unit);
  const factor = factorOf(stated ?? unit, unit);
  if (factor === undefined)
    reject(
      { file, line: 1, column: 1 },
      `the unit "${shorten(stated!)}" of the column does not convert to ${unit}; choose another column or use, or remove the unit and use --multiply`,
    );
  const parseTime = createTimeParser();
  const seen = new Map<number, Location>();
  const skipped: string[] = [];
  let hasPlainValues = false as boolean;
  const samples = convertAll(readers, (read, isListed): Sample[] => {
    const [timeField, value] = read(isListed);
    const time = parseTime(
      mark === "," ? { ...timeField, text: timeField.text.replace(",", ".") } : timeField,
    );
    if (seen.has(time.us)) {
      const where = isListed ? ` in line ${seen.get(time.us)!.line}` : "";
      reject(time.location, `the time "${time.text}" already has a value${where}`);
    }
    seen.set(time.us, time.location);
    hasPlainValues ||= /\d\s*(?:[kKM]|Mil|Bil)?$/.test(value.text);
    if (!MISSING.test(value.text)) return [{ time, value: parseValue(value, unit, mark, factor) }];
    skipped.push(value.text || "empty");
    return [];
  });
  const counts = Array.from(
    Map.groupBy(skipped, String),
    ([value, all]) => `${groupDigits(all.length)} ${value}`,
  );
  const note = `Skipped ${pluralize(skipped.length, "sample")} without a finite value (${counts.join(", ")}).`;
  return {
    samples: samples.flat().sort((a, b) => a.time.us - b.time.us),
    notes: [
      hasPlainValues &&
        stated === undefined &&
        `Values without a unit were read as ${unit}. To convert them, use --multiply, or end the column's name with a unit in brackets, such as (${unit}).`,
      hasPlainValues && factor !== 1 && `Converted the values from ${stated} to ${unit}.`,
      /_(?:total|count|sum)(?:\{|$)/.test(name) &&
        `"${shorten(name)}" looks like a counter, but was not converted to a rate. Export its rate() instead.`,
      skipped.length > 0 && note,
    ].filter((one) => one !== false),
  };
}

/** Returns the unit in brackets at the end of a column's name. Other words, and `(min)` for a minimum, are not units. */
function unitIn(name: string, unit: string): string | undefined {
  const bracketed = /[([]\s*([^()[\]]+?)\s*[)\]]$/.exec(name)?.[1] ?? "min";
  const isUnit =
    /[%/]|\bper\b/.test(bracketed) ||
    [unit, "ms", RATE_UNIT].some((one) => factorOf(bracketed, one) !== undefined);
  return isUnit && bracketed !== "min" ? bracketed : undefined;
}

interface RawSeries {
  /** Each returns the time and the value of a sample, or rejects it. See `convertAll` for `isListed`. */
  readonly readers: readonly ((isListed: boolean) => readonly [time: Field, value: Field])[];
  readonly mark?: DecimalMark | undefined;
  /** The name of a series or a CSV column. The latter can end with a unit, as in `p99 (s)`. */
  readonly name?: string;
}

/** The first column holds the times. */
function readColumn(text: string, file: string, select: string | undefined): RawSeries {
  const rows = readCsv(text, file);
  const [first] = rows;
  if (first === undefined) return { readers: [] };
  if (first.length < 2) checkFieldCount(first, 2, 2);
  const hasHeader = isHeader(first);
  const names = first.slice(1).map((field, at) => (hasHeader ? field.text : `column ${at + 2}`));
  const column = 1 + choose(names, select, first[0]!.location);
  const body = rows.slice(hasHeader ? 1 : 0);
  return {
    readers: body.map((row) => () => {
      checkFieldCount(row, first.length, first.length);
      return [row[0]!, row[column]!];
    }),
    name: names[column - 1]!,
    mark: findDecimalMark(body.map((row) => row[column]?.text ?? "")),
  };
}

/** Reads the response of `/api/v1/query_range`, or the output of `promtool query range -o json`. */
function readPrometheus(text: string, file: string, select: string | undefined): RawSeries {
  const parsed = parseJsonText(text, file);
  if (!parsed.ok) throw new InvalidInputError([parsed.error]);
  const start = { file, line: 1, column: 1 };
  const response: unknown = parsed.value;
  if (isRecord(response) && response["status"] === "error")
    reject(start, `the query failed: ${shorten(String(response["error"]))}`);
  // Prometheus reports success even if one of its stores did not respond.
  const warnings = isRecord(response) ? response["warnings"] : undefined;
  if (Array.isArray(warnings) && warnings.length > 0)
    reject(start, `the result may be incomplete: ${shorten(String(warnings[0]))}`, {
      accepted: ['a response without "warnings": repeat the query, or delete that key'],
    });
  const data = isRecord(response) && isRecord(response["data"]) ? response["data"] : undefined;
  const result: unknown = data === undefined ? response : data["result"];
  const all = Array.isArray(result) ? (result as unknown[]) : [undefined];
  if (!all.every((one) => isRecord(one) && Array.isArray(one["values"])))
    reject(start, "this is not the response to a Prometheus range query", {
      accepted: ['a response of /api/v1/query_range, with "resultType": "matrix"'],
    });
  const series = all as { metric?: unknown; values: unknown[] }[];
  if (series.length === 0) return { readers: [] };
  const index = choose(
    series.map(({ metric }) => formatLabels(metric)),
    select,
    start,
  );
  const readers: RawSeries["readers"] = series[index]!.values.map((pair, at) => (isListed) => {
    const isPair = Array.isArray(pair) && pair.length === 2;
    // Finding a location takes a pass over the text, so do it only when an error reads it.
    const path = [...(data === undefined ? [] : ["data", "result"]), index, "values", at];
    const location = !isListed ? start : lazyLocation(file, () => findJsonLocation(text, path));
    if (!isPair)
      reject(location, "a sample must be a time and a value", { accepted: ['[1709333530, "12.5"]'] });
    return [
      { text: String(pair[0]), location },
      { text: String(pair[1]), location },
    ];
  });
  return { readers, name: formatLabels(series[index]!.metric) };
}

function lazyLocation(file: string, find: () => Omit<Location, "file">): Location {
  return {
    file,
    get line() {
      return find().line;
    },
    get column() {
      return find().column;
    },
  };
}

/** Formats labels as PromQL does, such as `http_requests{job="api"}`. */
function formatLabels(metric: unknown): string {
  const { __name__: name = "", ...labels } = isRecord(metric) ? metric : {};
  const pairs = Object.entries(labels).map(([key, value]) => `${key}=${JSON.stringify(value)}`);
  return `${String(name)}{${pairs.join(",")}}`;
}

/** Returns the index of the only name that equals `select` or has all its labels. Failing that, `select` can be a substring. */
function choose(names: readonly string[], select: string | undefined, location: Location): number {
  if (select !== undefined && names.includes(select)) return names.indexOf(select);
  const labelsOf = (text: string): string[] =>
    text
      .replaceAll('"', "")
      .split(/\s*[{},]\s*/)
      .filter(Boolean);
  const wanted = labelsOf(select ?? "");
  const exact = names.filter((name) =>
    wanted.every((one) => labelsOf(name).some((label) => label === one || label.endsWith(`=${one}`))),
  );
  const isExact = exact.length > 0 || select === undefined || select.includes("=");
  const matches = isExact ? exact : names.filter((name) => name.includes(select));
  if (matches.length === 1) return names.indexOf(matches[0]!);
  if (matches.length === 0) {
    const error = unknownName(location, "series", select!, names);
    throw new InvalidInputError([{ ...error, accepted: names.slice(0, MAX_NAMES) }]);
  }
  return reject(
    location,
    `${select === undefined ? "the file has" : `"${select}" matches`} ${matches.length} series; select one with --select`,
    {
      accepted: matches.slice(0, MAX_NAMES),
    },
  );
}

const MAX_NAMES = 20;

/** A time in microseconds and a value. */
export type Point = readonly [timeUs: number, value: number];

/**
 * Reduces a curve, which joins its points by lines, to at most `max` points: its mean over intervals of equal
 * length, held constant to both ends. The area under the curve stays the same, however unevenly it was sampled.
 */
export function downsample(points: readonly Point[], max: number): readonly Point[] {
  if (points.length <= max) return points;
  const [first, last] = [points[0]!, points.at(-1)!];
  const count = Math.max(1, Math.min(max - 2, Math.floor((last[0] - first[0]) / 2)));
  const widthUs = Math.max(1, last[0] - first[0]) / count;
  let next = 1;
  let [timeUs, value] = first;
  const means = Array.from({ length: count }, (_, at): Point => {
    const endUs = Math.min(last[0], first[0] + (at + 1) * widthUs);
    let area = 0;
    while (timeUs < endUs) {
      const [pointUs, pointValue] = points[next]!;
      const toUs = Math.min(pointUs, endUs);
      const reached =
        toUs === pointUs ? pointValue : value + ((pointValue - value) * (toUs - timeUs)) / (pointUs - timeUs);
      area += ((value + reached) / 2) * (toUs - timeUs);
      [timeUs, value] = [toUs, reached];
      if (toUs === pointUs) next++;
    }
    return [Math.round(endUs - widthUs / 2), area / widthUs];
  });
  return [[first[0], means[0]![1]], ...means, [last[0], means.at(-1)![1]]];
}
