/** Reads the values of a time series, as plain numbers or as dashboards and spreadsheets format them. */
import { shorten } from "../../base/index.ts";
import { RATE_UNIT } from "../../scenario/index.ts";
import { reject, type Field } from "./csv.ts";

export type DecimalMark = "." | ",";

/** Numbers with each decimal mark, in which the other mark may separate thousands. */
const NUMBERS: Readonly<Record<DecimalMark, RegExp>> = {
  ".": /^(?:[1-9]\d{0,2}(?:,\d{3})+|\d*)(?:\.\d*)?(?:e[+-]?\d+)?$/i,
  ",": /^(?:[1-9]\d{0,2}(?:\.\d{3})+|\d*)(?:,\d*)?(?:e[+-]?\d+)?$/i,
};
/** A number, a multiplier such as Grafana's `K` or `Mil`, and a unit. */
const VALUE = /^\+?([.,]?\d[\d.,]*(?:[eE][+-]?\d+)?)\s*(Mil|Bil|[kK]|M(?!in|[sS]$))?\s*(.*)$/;
const MULTIPLIERS: Readonly<Record<string, number>> = { k: 1e3, K: 1e3, M: 1e6, Mil: 1e6, Bil: 1e9 };
/** For the unit of a series, the units that convert to it and their factors. */
const UNITS: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  ms: { ns: 1e-6, µs: 1e-3, us: 1e-3, s: 1e3, min: 6e4, h: 3.6e6 },
  [RATE_UNIT]: { "/s": 1, "/min": 1 / 60, "/h": 1 / 3600, "/d": 1 / 86_400 },
};

const TIME_WORDS: readonly (readonly [RegExp, string])[] = [
  [/^nano(?:s|sec(?:ond)?s?)$/, "ns"],
  [/^(?:μs|usecs?|micro(?:s|sec(?:ond)?s?))$/, "us"],
  [/^(?:msecs?|milli(?:s|sec(?:ond)?s?))$/, "ms"],
  [/^sec(?:ond)?s?$/, "s"],
  [/^min(?:ute)?s?$/, "min"],
  [/^(?:hrs?|hours?)$/, "h"],
  [/^days?$/, "d"],
];

const abbreviate = (word: string): string => TIME_WORDS.find(([pattern]) => pattern.test(word))?.[1] ?? word;

/** Reduces a unit such as `req/min`, `ops per second` or `rpm` to its denominator. Returns "" for any other. */
function asRate(suffix: string): string {
  const [, period] = /^(?:(?:req(?:uest)?s?|ops|c)? ?(?:\/|per) ?|[rqt]p(?=[smh]$))(\w+)$/.exec(suffix) ?? [];
  return period === undefined ? "" : `/${period === "m" ? "min" : abbreviate(period)}`;
}

/** Returns the factor that converts from the unit `suffix` to `unit`, or undefined if there is none. */
export function factorOf(suffix: string, unit: string): number | undefined {
  const lower = suffix.toLowerCase();
  return new Map(Object.entries({ [unit.toLowerCase()]: 1, ...UNITS[unit] })).get(
    unit === RATE_UNIT ? asRate(lower) : abbreviate(lower),
  );
}

/** Returns the decimal mark of the first value that can be read in only one way, such as `1,5` but not `1,500`. */
export function findDecimalMark(texts: readonly string[]): DecimalMark | undefined {
  for (const text of texts) {
    const number = VALUE.exec(text)?.[1] ?? "";
    const isPoint = NUMBERS["."].test(number);
    if (isPoint !== NUMBERS[","].test(number)) return isPoint ? "." : ",";
  }
  return undefined;
}

/**
 * Reads a value such as `1200`, `1.2 K`, `35 ms` or `12%`.
 *
 * @param unit - The unit of the result.
 * @param mark - The decimal mark of the column. If it is unknown, a point is one, and a comma is ambiguous.
 * @param defaultFactor - The factor that converts a value without a unit.
 * @throws InvalidInputError if the value is unreadable, negative or ambiguous, or its unit does not convert to `unit`.
 */
export function parseValue(
  { text, location }: Field,
  unit: string,
  mark: DecimalMark | undefined,
  defaultFactor = 1,
): number {
  const [, number = "", multiplier = "", suffix = ""] = VALUE.exec(text) ?? [];
  const fail = (problem: string, ...accepted: string[]): never =>
    reject(location, `unreadable value "${shorten(text)}"${problem}`, { accepted });
  const digits = mark === "," ? number.replaceAll(".", "").replace(",", ".") : number.replaceAll(",", "");
  if (number === "" || !Number.isFinite(Number(digits))) fail("", "a number of at least 0");
  if (!NUMBERS[mark ?? "."].test(number))
    fail(`: the column's decimal mark is "${mark ?? "."}"`, "the same number format in every row");
  if (mark === undefined && number.includes(","))
    fail(": the comma may separate decimals or thousands", digits, number.replace(",", "."));
  const factor = suffix === "" ? defaultFactor : factorOf(suffix, unit);
  if (factor === undefined)
    fail(`: "${shorten(suffix)}" does not convert to ${unit}`, unit, ...Object.keys(UNITS[unit] ?? {}));
  return Number(digits) * (MULTIPLIERS[multiplier] ?? 1) * factor!;
}
