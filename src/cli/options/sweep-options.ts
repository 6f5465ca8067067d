import { InvalidArgumentError, Option } from "commander";
import { err, ok, type InputError, type Result } from "../../base/index.ts";
import {
  FACTOR_FORMS,
  parseFactorValues,
  parseValueList,
  SAMPLE_METHODS,
  sampleVariations,
  VALUES_FORMS,
  type Factor,
  type SampleMethod,
  type SamplePlan,
  type Shard,
  type SweepSource,
  type Variations,
} from "../../experiments/index.ts";
import { factorsFor } from "./experiment-options.ts";
import { parseVaried } from "./settings.ts";

/**
 * The unparsed `--vary` arguments and the `--sample` plan. If `sample` is set, an argument may be a range to sample
 * from.
 */
export interface VariedText {
  readonly vary: readonly (readonly [path: string, values: string])[];
  readonly sample?: SamplePlan;
}

export function varyOption(): Option {
  return new Option(
    "--vary <name=a,b,c>",
    "Parameter or scenario path and its values: a list, linear(0..0.3, 7) or log(1ms..1s, 4); repeatable",
  )
    .argParser<VariedText["vary"]>((text, before) => [...(before ?? []), parseVaried(text)])
    .default([], "none");
}

/** Maximum value of `--sample`. It equals the limit on the number of combinations in a sweep. */
const MAX_POINTS = 100_000;

export function sampleOption(): Option {
  return new Option(
    "--sample <n>",
    "Sample n points instead of running every combination; --vary then takes ranges, such as loss=0..0.3. Uses a Sobol sequence, or latin:n or random:n",
  )
    .argParser(parseSample)
    .conflicts("baseline");
}

function parseSample(text: string): SamplePlan {
  const [, method = "sobol", count = ""] = /^(?:([a-z]+):)?(\d+)$/.exec(text.trim()) ?? [];
  const points = Number(count);
  if ((SAMPLE_METHODS as readonly string[]).includes(method) && points >= 2 && points <= MAX_POINTS)
    return { method: method as SampleMethod, points };
  throw new InvalidArgumentError(
    `expected a number of points from 2 to ${MAX_POINTS}, such as 64, latin:64 or random:64`,
  );
}

export function parseVaryFlags(
  source: SweepSource,
  { vary, sample }: VariedText,
): Result<Variations, readonly InputError[]> {
  if (sample === undefined)
    return parseEach(vary, VALUES_FORMS, ([path, text]) => {
      const values = parseValueList(text);
      return values.ok ? ok([path, values.value] as const) : values;
    });
  if (vary.length === 0) return err([varyError("--sample requires at least one --vary", FACTOR_FORMS)]);
  const factors = parseEach<Factor>(vary, FACTOR_FORMS, ([path, text]) => parseFactorValues(path, text));
  if (!factors.ok) return factors;
  const resolved = factorsFor(source, factors.value);
  return resolved.ok ? ok(sampleVariations(resolved.value, sample)) : resolved;
}

function parseEach<T>(
  vary: VariedText["vary"],
  forms: readonly string[],
  read: (one: VariedText["vary"][number]) => Result<T, string>,
): Result<T[], readonly InputError[]> {
  const all: T[] = [];
  for (const one of vary) {
    const value = read(one);
    if (!value.ok) return err([varyError(value.error, forms)]);
    all.push(value.value);
  }
  return ok(all);
}

function varyError(problem: string, forms: readonly string[]): InputError {
  return {
    file: "--vary",
    line: 0,
    column: 0,
    problem,
    accepted: forms.map((form) => `name=${form.replace(/ /g, "")}`),
  };
}

/** Maximum number of shards. `merge` opens all shard files at the same time. */
const MAX_SHARDS = 1_000;

export function shardOption(): Option {
  return new Option(
    "--shard <k/n>",
    "Run only shard k of n and write it to the .json file of --out, for `lightcone merge`",
  )
    .argParser(parseShard)
    .conflicts(["precision", "rows"]);
}

function parseShard(text: string): Shard {
  const [, number, of] = (/^(\d+)\/(\d+)$/.exec(text.trim()) ?? []).map(Number);
  if (number !== undefined && of !== undefined && number >= 1 && number <= of && of <= MAX_SHARDS)
    return { number, of };
  throw new InvalidArgumentError(`expected a shard from 1/1 to ${MAX_SHARDS}/${MAX_SHARDS}, such as 3/10`);
}
