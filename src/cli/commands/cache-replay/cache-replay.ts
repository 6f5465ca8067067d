import { InvalidArgumentError, Option, type Command } from "commander";
import { basename } from "node:path";
import {
  element,
  escapeText,
  formatPercent,
  nearestName,
  ok,
  parseRate,
  pluralize,
  shorten,
  svgDocument,
  toPercent,
  validateSeed,
  type InputError,
  type Result,
} from "../../../base/index.ts";
import { ENGINE } from "../../../scenario/index.ts";
import { POLICY_NAMES, type PolicyName } from "../../../services/index.ts";
import { parseKeyTrace, type KeyTrace } from "../../input/key-trace/read-trace.ts";
import { SEPARATOR_NAMES, type Separator } from "../../input/key-trace/table-rows.ts";
import { startUp, STOP_REASON_TEXT } from "../../cancellation.ts";
import { EXIT, type ExitCode } from "../../exit-code.ts";
import { readInput } from "../../files.ts";
import { integerParser } from "../../options/precision-options.ts";
import { formatThousands, printInputErrors, printJson, printLine } from "../../output/print.ts";
import { Progress } from "../../output/progress.ts";
import { AtomicFile } from "../../output/atomic-file.ts";
import { withTaskThread } from "../../tasks/thread.ts";
import { jsonOption } from "../../options/common.ts";
import { hashChunks } from "../../input/hash-input.ts";
import type { Invoked } from "../../results/result-record.ts";
import { formatTable } from "../../output/format-table.ts";
import { digestResult } from "../../results/result-digest.ts";

interface CacheOptions extends Invoked {
  readonly capacity?: readonly number[];
  readonly policy: readonly PolicyName[];
  readonly column?: number | string;
  readonly separator?: Separator;
  readonly rate: number;
  readonly seed: string;
  readonly svg?: string;
  readonly json?: boolean;
}

/** Hit counts of one eviction policy, by cache capacity. */
interface Row {
  readonly policy: PolicyName;
  readonly hits: readonly number[];
}

/** Maximum cache capacity. It is large enough to hold every key of the largest trace that the command can read. */
const MAX_CAPACITY = 100_000_000;
const MAX_COLUMNS = 1_000;
/** Marks the value of `--column` as a header name, even if it is a number. */
const NAME_PREFIX = "name:";
/** Number of cache sizes to simulate if `--capacity` is not set. Each size is twice the previous one. */
const DEFAULT_CAPACITY_COUNT = 8;
/** Maximum number of capacities for which the table shows hit counts in addition to ratios. */
const MAX_CAPACITIES_WITH_HITS = 3;

export function defineCacheReplay(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Replay a key trace through a cache of each capacity and eviction policy, and report the hit ratios.",
    )
    .argument("<trace>", "Text file with one key per line, or a table")
    .option(
      "--capacity <list>",
      "Cache capacities in entries, such as 100,1000 (default: up to the number of distinct keys)",
      parseCapacities,
    )
    .addOption(
      new Option("--policy <list>", `Eviction policies, separated by commas: ${POLICY_NAMES.join(", ")}`)
        .argParser(parsePolicies)
        .default(POLICY_NAMES, "all"),
    )
    .option(
      "--column <column>",
      "Column that contains the keys, by header name or number; 0 uses whole lines, and name:2024 selects a numeric header",
      parseColumn,
    )
    .addOption(
      new Option("--separator <name>", "Column separator (default: detected from the first rows)").choices(
        SEPARATOR_NAMES,
      ),
    )
    .addOption(
      new Option("--rate <rate>", "Request rate, which affects the time-based Redis and Memcached policies")
        .argParser(parseArrivals)
        .default(0.001, "1000/s"),
    )
    .option("--seed <seed>", "Seed for randomized policies", parseSeed, "1")
    .option("--svg <file>", "Write a chart of hit ratio by capacity")
    .addOption(jsonOption())
    .action(async (file: string, options: CacheOptions) => exit(await replay(file, options)));
}

async function replay(file: string, options: CacheOptions): Promise<ExitCode> {
  const { column, svg, json = false } = options;
  if (options.separator !== undefined && (column ?? 0) === 0) {
    const problem = "this flag requires --column with a header name or a number above 0";
    return printInputErrors([{ file: "--separator", line: 0, column: 0, problem }], json);
  }
  const trace = await startUp(() => readTrace(file, options));
  if (!trace.ok) return printInputErrors(trace.error, json);
  const unwritable = svg === undefined ? undefined : AtomicFile.check("--svg", svg);
  if (unwritable !== undefined) return printInputErrors([unwritable], json);
  const capacity = options.capacity ?? defaultCapacities(trace.value.distinct);
  const rows = await replayAll(trace.value, capacity, options);
  const finished = rows.filter(({ hits }) => hits.length === capacity.length);
  if (svg !== undefined && finished.length > 0)
    AtomicFile.save("--svg", svg, renderChart(file, trace.value, capacity, finished));
  for (const warning of traceWarnings(trace.value, column)) printLine(warning, json);
  const requests = trace.value.keys.length;
  const isComplete = finished.length === rows.length;
  const result = { requests, keys: trace.value.distinct, capacity, policies: rows };
  const digest = digestResult(result, isComplete);
  if (json)
    printJson({
      engine: ENGINE,
      file,
      seed: options.seed,
      separator: trace.value.separator,
      ...result,
      rerun: { ...options.invocation, inputs: [{ file, sha256: trace.value.sha256 }] },
      digest,
    });
  else printLine(formatReport(file, trace.value, capacity, rows), false);
  if (isComplete) return EXIT.valid;
  printLine(`Stopped ${STOP_REASON_TEXT.interrupted}: only the finished replays are shown.`, true);
  return EXIT.unknown;
}

function readTrace(
  file: string,
  { column, separator }: CacheOptions,
): Result<KeyTrace & { readonly sha256: string }, readonly InputError[]> {
  const bytes = readInput(file);
  if (!bytes.ok) return bytes;
  const trace = parseKeyTrace(bytes.value, file, column, separator);
  return trace.ok ? ok({ ...trace.value, sha256: hashChunks([bytes.value]) }) : trace;
}

/** Returns warnings about a possible header row and about skipped lines in a tabular trace. */
function traceWarnings({ first, skippedRows }: KeyTrace, column: string | number = 0): readonly string[] {
  const warnings: string[] = [];
  if (typeof column === "number" && column > 0)
    warnings.push(
      `The first request is for "${first}". If that is the column header, use \`--column "${/^\d+$|^name:/.test(first) ? NAME_PREFIX : ""}${first}"\` to skip it.`,
    );
  if (skippedRows > 0)
    warnings.push(`Skipped ${pluralize(skippedRows, "line")} without a key in column ${column}.`);
  return warnings;
}

/** Returns the default capacities in ascending order, obtained by repeatedly halving the number of distinct keys. */
function defaultCapacities(distinct: number): readonly number[] {
  const sizes = Array.from({ length: DEFAULT_CAPACITY_COUNT }, (_, index) =>
    Math.ceil(distinct / 2 ** (DEFAULT_CAPACITY_COUNT - 1 - index)),
  );
  return [...new Set(sizes)];
}

/** Replays the trace for every policy and capacity. After Ctrl+C, rows may be incomplete or empty. */
async function replayAll(
  trace: KeyTrace,
  capacity: readonly number[],
  { policy: policies, rate, seed }: CacheOptions,
): Promise<readonly Row[]> {
  const progress = new Progress();
  const rows = policies.map((policy) => ({ policy, hits: [] as number[] }));
  let done = 0;
  await withTaskThread((runTask) =>
    runTask("cache", { trace, policies, capacities: capacity, rate, seed }, (hits) => {
      rows[Math.floor(done / capacity.length)]!.hits.push(hits);
      progress.update(++done, policies.length * capacity.length, "replays", done);
    }),
  );
  progress.end();
  return rows;
}

function renderChart(
  file: string,
  { keys }: KeyTrace,
  capacity: readonly number[],
  rows: readonly Row[],
): string {
  const order = capacity.map((_, at) => at).sort((one, other) => capacity[one]! - capacity[other]!);
  return hitRatioChart(
    file,
    order.map((at) => capacity[at]!),
    rows.map(({ policy, hits }) => ({ name: policy, ratios: order.map((at) => hits[at]! / keys.length) })),
  );
}

function formatReport(
  file: string,
  { keys, distinct, separator }: KeyTrace,
  capacity: readonly number[],
  rows: readonly Row[],
): string {
  const cell = (hits: number): string => {
    const ratio = `${toPercent(hits / keys.length).toFixed(2)}%`;
    return capacity.length > MAX_CAPACITIES_WITH_HITS ? ratio : `${ratio} (${formatThousands(hits)})`;
  };
  return [
    `${file}: ${pluralize(keys.length, "request")} for ${pluralize(distinct, "key")}${separator === undefined ? "" : ` (separator: ${separator})`}`,
    "",
    ...formatTable([
      ["capacity", ...capacity.map(formatThousands)],
      ...rows.map(({ policy, hits }) => [
        policy,
        ...capacity.map((_, at) => (at < hits.length ? cell(hits[at]!) : "–")),
      ]),
    ]),
  ].join("\n");
}

function parseCapacities(text: string): readonly number[] {
  return text.split(",").map((one) => integerParser(MAX_CAPACITY)(one.trim()));
}

function parseColumn(text: string): number | string {
  if (text.startsWith(NAME_PREFIX)) return text.slice(NAME_PREFIX.length);
  if (!/^\d+$/.test(text)) return text;
  if (Number(text) > MAX_COLUMNS)
    throw new InvalidArgumentError(
      `expected a column number up to ${MAX_COLUMNS}; for a header with this name, use ${NAME_PREFIX}${text}`,
    );
  return text === "0" ? 0 : integerParser(MAX_COLUMNS)(text);
}

function parsePolicies(text: string): readonly PolicyName[] {
  return text.split(",").map((one) => {
    const name = one.trim().toLowerCase();
    const known = POLICY_NAMES.find((policy) => policy === name);
    if (known !== undefined) return known;
    const nearest = nearestName(name, POLICY_NAMES);
    throw new InvalidArgumentError(
      `unknown policy ${one.trim()}${nearest === undefined ? "." : `; did you mean ${nearest}?`} Available policies: ${POLICY_NAMES.join(", ")}`,
    );
  });
}

function parseArrivals(text: string): number {
  const rate = parseRate(text);
  if (rate.ok && rate.value > 0) return rate.value;
  throw new InvalidArgumentError("expected a rate above zero, such as 24000/s");
}

function parseSeed(text: string): string {
  const problem = validateSeed(text);
  if (problem === undefined) return text;
  throw new InvalidArgumentError(problem);
}

/** One series of the chart: the hit ratio, from 0 to 1, for each capacity. */
export interface HitRatios {
  readonly name: string;
  readonly ratios: readonly number[];
}

/** Position and size of the plot area, in pixels. The margins hold the labels. */
const PLOT = { left: 56, top: 56, width: 560, height: 360 };
const SIZE = { width: 820, height: 470 };
const LABEL_WIDTH = 60;
/** Height of a legend row and length of its line sample, in pixels. */
const LEGEND = { height: 18, line: 24 };

/**
 * Series colors for light and dark backgrounds, each with a contrast ratio of at least 4.5:1. Additional series reuse
 * the colors with dashed lines.
 */
const COLORS = [
  ["#0072b2", "#56a8e4"],
  ["#a84300", "#f59a62"],
  ["#00704f", "#45cfa4"],
  ["#8e3a74", "#e0a0c8"],
  ["#1d1c19", "#eceae4"],
  ["#6b6200", "#e6dc62"],
] as const;

/**
 * Renders hit ratio by cache capacity, on a logarithmic axis, as an SVG document that follows the viewer's light or
 * dark color scheme.
 */
function hitRatioChart(file: string, capacities: readonly number[], lines: readonly HitRatios[]): string {
  const name = shorten(basename(file));
  const highest = Math.max(0.1, Math.ceil(10 * Math.max(...lines.flatMap(({ ratios }) => ratios))) / 10);
  const [first, last] = [Math.log(capacities[0]!), Math.log(capacities.at(-1)!)];
  const x = capacities.map((size) =>
    first === last ? PLOT.width / 2 : (PLOT.width * (Math.log(size) - first)) / (last - first),
  );
  const y = (ratio: number): number => PLOT.height * (1 - ratio / highest);
  const drawn = lines.map((line, index) => {
    const points = line.ratios.map((ratio, at) => [x[at]!, y(ratio)] as const);
    return drawLine(line.name, index, points, rankOf(line, lines));
  });
  return svgDocument(
    {
      ...SIZE,
      background: "#fcfbf8",
      title: `Hit ratio over cache size for ${name}. ${altText(capacities, lines)}`,
      body: [
        svgText(PLOT.left, 26, `Hit ratio over cache size: ${name}`, "title"),
        `<g transform="translate(${PLOT.left} ${PLOT.top})">`,
        ...gridLines(highest, y),
        ...sizeLabels(capacities, x),
        svgText(PLOT.width / 2, PLOT.height + 42, "entries", "size"),
        ...drawn,
        "</g>",
      ].join("\n"),
    },
    styles(),
  );
}

/** Returns alternative text for the chart, naming the best policy for each capacity. */
function altText(capacities: readonly number[], lines: readonly HitRatios[]): string {
  const best = capacities.map((size, at) => {
    const top = lines.reduce((one, other) => (other.ratios[at]! > one.ratios[at]! ? other : one));
    return `${formatThousands(size)}: ${top.name}, ${formatPercent(top.ratios[at]!, 0)}`;
  });
  return `The best policy by number of entries: ${best.join("; ")}.`;
}

/** Returns the x-axis labels, omitting any that would overlap the previous one. */
function sizeLabels(capacities: readonly number[], x: readonly number[]): string[] {
  let nextFreeX = -Infinity;
  return capacities.flatMap((size, at) => {
    if (x[at]! < nextFreeX) return [];
    nextFreeX = x[at]! + LABEL_WIDTH;
    return [svgText(x[at]!, PLOT.height + 20, formatThousands(size), "size")];
  });
}

function gridLines(highest: number, y: (ratio: number) => number): string[] {
  const step = highest > 0.5 ? 0.2 : 0.1;
  const count = Math.floor(highest / step + 0.001);
  return Array.from({ length: count + 1 }, (_, index) => index * step).flatMap((ratio) => [
    `<path class="grid" d="M0 ${round(y(ratio))}H${PLOT.width}"/>`,
    svgText(-8, y(ratio) + 4, formatPercent(ratio, 0), "ratio"),
  ]);
}

/** Returns the legend row of a series. Series with higher hit ratios come first. */
function rankOf(line: HitRatios, lines: readonly HitRatios[]): number {
  const height = ({ ratios }: HitRatios): number => ratios.reduce((sum, ratio) => sum + ratio, 0);
  return lines.toSorted((one, other) => height(other) - height(one)).indexOf(line);
}

function drawLine(
  name: string,
  index: number,
  points: readonly (readonly [x: number, y: number])[],
  row: number,
): string {
  const coordinates = points.map(([x, y]) => `${round(x)} ${round(y)}`);
  const [legendX, legendY] = [PLOT.width + 20, row * LEGEND.height];
  return [
    `<g class="c${index % COLORS.length}${index < COLORS.length ? "" : " again"}">`,
    `<path d="M${coordinates.join("L")}M${legendX} ${legendY}h${LEGEND.line}"/>`,
    ...points.map(([x, y]) => `<circle cx="${round(x)}" cy="${round(y)}" r="2.5"/>`),
    svgText(legendX + LEGEND.line + 6, legendY + 4, name, "name"),
    "</g>",
  ].join("");
}

function styles(): string {
  const scheme = (at: 0 | 1, titleColor: string, textColor: string, grid: string): string =>
    [
      `text{fill:${textColor}}.title{fill:${titleColor}}.grid{stroke:${grid}}`,
      ...COLORS.map(
        (color, index) =>
          `.c${index}{stroke:${color[at]}}.c${index} text,.c${index} circle{fill:${color[at]}}`,
      ),
    ].join("");
  return [
    "text{font:12px system-ui,sans-serif;stroke:none}.title{font-size:15px;font-weight:600}",
    ".size{text-anchor:middle}.ratio{text-anchor:end}path{fill:none;stroke-width:1.75}circle{stroke:none}",
    ".grid{stroke-width:1}.again{stroke-dasharray:6 3}",
    scheme(0, "#1d1c19", "#55524a", "#e4e0d7"),
    `@media(prefers-color-scheme:dark){svg>rect{fill:#141416}${scheme(1, "#eceae4", "#b6b2a9", "#2c2c30")}}`,
  ].join("");
}

function svgText(x: number, y: number, content: string, name: string): string {
  return element("text", { x: String(round(x)), y: String(round(y)), class: name }, escapeText(content));
}

function round(px: number): number {
  return Math.round(10 * px) / 10;
}
