import { diagnosticInText, type Diagnostic } from "../parse/diagnostic.ts";
import { valueAtPath, withValueAt, type Path } from "../parse/source-location.ts";
import type { Sections } from "../parse/parsed-sections.ts";
import { findSetting, type SettingText } from "../settings/settings.ts";
import type { DataToValidate } from "../parse/yaml-text.ts";
import type { Scenario } from "../scenario.ts";
import { parseClaim, type Claim, type VariantClaim } from "./claim.ts";
import type { KnownNames } from "./functions.ts";

interface ValidatedClaims {
  readonly claims: readonly Claim[];
  readonly variantClaims: readonly VariantClaim[];
  readonly problems: readonly Diagnostic[];
}

/**
 * Parses all claims and selects those that apply to this run.
 *
 * A claim's `with` key lists the settings that the claim was written for, and the claim matches if this run has all of
 * them. The most specific matches win, measured by the number of settings listed. For example, if a claim with one
 * setting matches, the claims without `with` are skipped.
 */
export function validateClaims(
  { claims: written = [] }: Sections,
  yaml: DataToValidate,
  known: KnownNames & { readonly areClientsKnown: boolean; readonly areReplicasKnown: boolean },
): ValidatedClaims {
  const problems: Diagnostic[] = [];
  const parsed = written.flatMap(({ description, expect, with: settings = {} }, index) => {
    const unknown = validateSettingNames(yaml, settings, ["claims", index]);
    problems.push(...unknown);
    const claim = parseClaim(description, expect, known);
    if (!claim.ok && known.areReplicasKnown && known.areClientsKnown)
      problems.push(diagnosticInText(["claims", index, "expect"], claim.error));
    return claim.ok && unknown.length === 0
      ? [{ claim: claim.value, settings: Object.entries(settings) }]
      : [];
  });
  const maxSettings = parsed.reduce(
    (length, { settings }) => (matchesSettings(yaml, settings) ? Math.max(length, settings.length) : length),
    0,
  );
  const isApplicable = ({ settings }: (typeof parsed)[number]): boolean =>
    settings.length === maxSettings && matchesSettings(yaml, settings);
  return {
    claims: parsed
      .filter(isApplicable)
      .map(({ claim, settings }) =>
        isForOtherSettings(claim, settings, yaml) ? { ...claim, isForOtherSettings: true } : claim,
      ),
    variantClaims: parsed
      .filter((one) => !isApplicable(one))
      .map(({ claim, settings }) => ({
        description: claim.description,
        set: toSettingTexts(Object.fromEntries(settings)),
      })),
    problems,
  };
}

/**
 * Returns whether the scenario's overrides produce exactly the system that a claim's `with` describes. Such a variant
 * may fix a violation that the scenario expects. Overriding `checks` states new expectations, which must be met.
 */
export function isDeclaredVariant({ claims, document, original, set, written }: Scenario): boolean {
  const hasSettings = ({ description }: Claim): boolean =>
    document.claims.some((one) => one.description === description && Object.keys(one.with ?? {}).length > 0);
  return (
    hasOtherSettings(written, original) &&
    !set.some(([path]) => path.startsWith("checks")) &&
    claims.some((claim) => claim.isForOtherSettings !== true && hasSettings(claim))
  );
}

/**
 * The sections of a scenario that determine what is simulated. If one of them changes, a claim's description may no
 * longer apply. The seed is not listed, because a run with another seed simulates the same system.
 */
const MODEL_SECTIONS = [
  "cluster",
  "services",
  "schemas",
  "network",
  "workload",
  "clients",
  "faults",
  "controllers",
  "nemesis",
] as const;

/**
 * Returns whether a claim may be outdated because the user changed the scenario after the claim was written, by editing
 * it or with `--set`. Only changes to the simulated system or the run's duration count.
 *
 * - A claim that the user added or modified along with those changes is never outdated.
 * - A change to a setting under the claim's own `with` key does not count, because the claim was written for the new
 *   value.
 */
function isForOtherSettings(
  { description, expect }: Claim,
  settings: readonly (readonly [name: string, value: unknown])[],
  yaml: DataToValidate,
): boolean {
  const { data, original = data } = yaml;
  const claims = valueAtPath(original, ["claims"]);
  if (original === data || !Array.isArray(claims)) return false;
  if (
    !(claims as (Partial<Claim> | null)[]).some(
      (one) => one?.description === description && one.expect === expect,
    )
  )
    return false;
  return hasOtherSettings(
    data,
    original,
    settings.map(([name]) => findSetting(yaml, name)),
  );
}

/**
 * Returns whether two scenarios differ in the run's duration or in what they simulate: systems, network, clients,
 * faults or controllers. Differences at the `ignored` paths do not count.
 */
export function hasOtherSettings(
  data: unknown,
  original: unknown,
  ignored: readonly unknown[] = [],
): boolean {
  const own = new Set(ignored.map((path) => JSON.stringify(path)));
  const differs = (path: readonly (string | number)[]): boolean => {
    const values = [data, original].map((root) => valueAtPath(root, path));
    const [now, before] = values.map((value) => JSON.stringify(value));
    if (now === before || own.has(JSON.stringify(path))) return false;
    const keys = values.flatMap<string | number>((value) =>
      Array.isArray(value) ? Array.from(value.keys()) : value instanceof Object ? Object.keys(value) : [],
    );
    const hasScalar = values.some((value) => value !== undefined && !(value instanceof Object));
    return hasScalar || keys.length === 0 || keys.some((key) => differs([...path, key]));
  };
  return differs(["run", "until"]) || MODEL_SECTIONS.some((section) => differs([section]));
}

/**
 * Validates the names of the settings under the `with` key of `owner`, such as a claim. Each setting is applied before the next name is
 * looked up, because it can change which names exist, for example by selecting another program.
 */
export function validateSettingNames(
  yaml: DataToValidate,
  settings: Readonly<Record<string, unknown>>,
  owner: Path,
): Diagnostic[] {
  let { data } = yaml;
  return Object.entries(settings).flatMap(([name, value], position, all) => {
    const path = findSetting({ ...yaml, data }, name);
    if ("problem" in path) return validateSettingName(yaml, name, owner);
    if (position < all.length - 1)
      data = withValueAt(data, path, typeof value === "string" ? yaml.parseValue(value) : value);
    return [];
  });
}

function validateSettingName(yaml: DataToValidate, name: string, owner: Path): Diagnostic[] {
  const found = findSetting(yaml, name);
  if (!("problem" in found)) return [];
  const { nearest, ...refusal } = found;
  return [
    {
      path: [...owner, "with", name],
      atKey: true,
      ...refusal,
      names: nearest === undefined ? [] : [nearest],
    },
  ];
}

function matchesSettings(
  yaml: DataToValidate,
  settings: readonly (readonly [name: string, value: unknown])[],
): boolean {
  return settings.every(([name, value]) => {
    const path = findSetting(yaml, name);
    if ("problem" in path) return false;
    return (
      JSON.stringify(valueAtPath(yaml.data, path)) ===
      JSON.stringify(typeof value === "string" ? yaml.parseValue(value) : value)
    );
  });
}

/** Converts the contents of a `with` key to the form that `--set` takes. */
export function toSettingTexts(settings: Readonly<Record<string, unknown>>): SettingText[] {
  return Object.entries(settings).map(([name, value]) => [name, formatSettingValue(value)]);
}

/** Formats a value for `--set`. JSON is valid here because it is a subset of YAML. */
function formatSettingValue(value: unknown): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}
