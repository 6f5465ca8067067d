import { callPolicy, policyPresets, retryBackoffUs, valueAtPath } from "../../../session/index.ts";
import { mapAt, withKey, type Component, type Data } from "./systems.ts";

/** One setting in a call policy. */
interface PolicyField {
  readonly label: string;
  /**
   * Path of the setting within the policy: a top-level key such as `timeout`, or a section and a key such as
   * `retry.maxAttempts`. The sections are called layers.
   */
  readonly path: readonly [string] | readonly [layer: string, key: string];
  /** The default if the policy lacks the setting's layer, and if the layer is present but omits the key. */
  readonly defaults: readonly [withoutLayer: string, withLayer: string];
  readonly choices: readonly string[];
}

export const POLICY_FIELDS: readonly PolicyField[] = [
  {
    label: "timeout",
    path: ["timeout"],
    defaults: ["none", "none"],
    choices: ["200ms", "500ms", "1s", "3s"],
  },
  { label: "deadline", path: ["deadline"], defaults: ["none", "none"], choices: ["1s", "2s", "5s", "10s"] },
  { label: "attempts", path: ["retry", "maxAttempts"], defaults: ["1", "3"], choices: ["1", "2", "3", "5"] },
  {
    label: "backoff",
    path: ["retry", "initialBackoff"],
    defaults: ["none", "50ms"],
    choices: ["0ms", "200ms", "1s"],
  },
  {
    label: "retry budget",
    path: ["retryBudget", "maxTokens"],
    defaults: ["none", "500"],
    choices: ["10", "100"],
  },
  {
    label: "breaker threshold",
    path: ["circuitBreaker", "failureRateThreshold"],
    defaults: ["never", "50%"],
    choices: ["50%", "90%", "5"],
  },
];

export const presetNames: readonly string[] = Object.keys(policyPresets);

/** Returns the name in the policy's `preset` field, or an empty string if there is none. */
export function presetOf(policy: Data): string {
  const preset = policy["preset"];
  return Array.isArray(preset) ? preset.join(", ") : typeof preset === "string" ? preset : "";
}

/** Returns the value set in the scenario, or an empty string if it is unset. */
export function explicitPolicyValue(policy: Data, { path }: PolicyField): string {
  return textOf(valueAtPath(policy, path) ?? valueAtPath(policy, [path[0], "consecutiveFailures"]));
}

/** Returns the value that applies if the scenario sets none: the preset's value or the default. */
export function defaultPolicyValue(policy: Data, { path, defaults }: PolicyField): string {
  const name = presetOf(policy).split("@")[0]!;
  const preset = (Object.hasOwn(policyPresets, name) ? policyPresets[name]!.policy : {}) as Data;
  const [layer] = path;
  const hasLayer = policy[layer] !== undefined || preset[layer] !== undefined;
  const failures = valueAtPath(preset, [layer, "consecutiveFailures"]);
  if (failures !== undefined) return `${textOf(failures)} failures`;
  return textOf(valueAtPath(preset, path)) || defaults[hasLayer ? 1 : 0];
}

/** Describes the changes to all fields but the one labeled `edited`. For example, setting a backoff enables retries. */
export function policySideEffects(before: Data, after: Data, edited?: string): string[] {
  return POLICY_FIELDS.flatMap((field) => {
    const valueIn = (one: Data): string => explicitPolicyValue(one, field) || defaultPolicyValue(one, field);
    const [from, to] = [valueIn(before), valueIn(after)];
    return field.label === edited || from === to
      ? []
      : [`Also changed ${field.label} from ${from} to ${to}.`];
  });
}

/**
 * The timing of a call's attempts if none gets a response, for display in the policy panel. `timeoutsUs` and
 * `backoffsUs` cover only the first `MAX_DRAWN_ATTEMPTS` attempts.
 */
interface Attempts {
  readonly timeoutsUs: readonly number[];
  /**
   * The longest possible backoff before each retry. Exponential jitter has no upper bound, so in that case this is the
   * mean backoff.
   */
  readonly backoffsUs: readonly number[];
  /** False for exponential jitter, which has no maximum. */
  readonly isBounded: boolean;
  /** Total number of attempts, or Infinity if the policy retries forever. */
  readonly maxAttempts: number;
  /** The time after which the call fails, whatever attempts are left. */
  readonly deadlineUs: number | undefined;
}

const MAX_DRAWN_ATTEMPTS = 5;

/** Returns the attempt schedule of a policy, or undefined if it is invalid or has no timeout. */
export function attemptsOf(policy: Data): Attempts | undefined {
  const parsed = callPolicy.safeParse(policy);
  if (!parsed.success) return undefined;
  const { timeoutMultipliers, retry, deadlineUs } = parsed.data;
  const timeoutUs = Math.min(parsed.data.timeoutUs, deadlineUs);
  if (timeoutUs === Infinity) return undefined;
  const maxAttempts = retry?.maxAttempts ?? 1;
  const timeoutsUs = Array.from(
    { length: Math.min(MAX_DRAWN_ATTEMPTS, maxAttempts) },
    (_, index) => timeoutUs * (timeoutMultipliers[index] ?? timeoutMultipliers.at(-1)!),
  );
  const isBounded = retry?.jitter !== "exponential";
  // Pass a fixed quantile to `retryBackoffUs` in place of the random number for jitter. Quantile 1 gives the longest
  // possible backoff. Exponential jitter has no maximum, so use its mean, which is at quantile 1 - 1/e.
  const quantile = isBounded ? 1 : 1 - 1 / Math.E;
  const backoffsUs: number[] = [];
  for (let count = 1; count < timeoutsUs.length; count++)
    backoffsUs.push(Math.round(retryBackoffUs(retry!, count, false, backoffsUs.at(-1) ?? 0, quantile, 1)));
  return {
    timeoutsUs,
    backoffsUs,
    isBounded,
    deadlineUs: deadlineUs < Infinity ? deadlineUs : undefined,
    maxAttempts: maxAttempts < Number.MAX_SAFE_INTEGER ? maxAttempts : Infinity,
  };
}

/** Returns how many retries exhaust the retry budget if every call fails, or undefined if there is no budget. */
export function retriesOfBudget(policy: Data): number | undefined {
  const { maxTokens = 0, retryCost = 0 } =
    callPolicy.safeParse({ retry: {}, ...policy }).data?.retryBudget ?? {};
  return retryCost > 0 && maxTokens > 0 ? Math.floor(maxTokens / retryCost) : undefined;
}

/**
 * Returns the policy with one setting changed. Empty text removes the setting. A layer such as `retry` is removed too
 * if it has no settings left.
 */
export function withValue(policy: Data, { path }: PolicyField, text: string): Data {
  const [first, second] = path;
  const value = text === "" ? undefined : /^\d+$/.test(text) ? Number(text) : text;
  if (second === undefined) return withKey(policy, first, value);
  // A circuit breaker has one threshold: a whole number is a count of failures, and anything else is a failure rate.
  const { failureRateThreshold: _rate, consecutiveFailures: _count, ...layer } = mapAt(policy, first);
  const isCount = second === "failureRateThreshold" && typeof value === "number";
  const next = withKey(layer, isCount ? "consecutiveFailures" : second, value);
  return withKey(policy, first, Object.keys(next).length === 0 ? undefined : next);
}

/**
 * Applies a library preset. Removes the policy's own values for the top-level keys that the preset defines, and
 * preserves its other keys.
 */
export function withPreset(policy: Data, name: string): Data {
  const { preset: _, ...own } = policy;
  if (name === "") return own;
  const presetKeys = Object.keys(policyPresets[name]!.policy);
  const remaining = Object.entries(own).filter(([key]) => !presetKeys.includes(key));
  return { preset: name, ...Object.fromEntries(remaining) };
}

/** The preset that each kind of caller uses if the scenario gives it no `policy`. */
const DEFAULT_PRESETS: Data = {
  clients: "failover",
  service: "failover",
  cache: "failover",
  "load-balancer": "proxy",
};

/** Returns the policy in effect. Writing any `policy` replaces the default one, so an edit must start from this. */
export function policyOf({ kind, settings }: Component): Data {
  return "policy" in settings ? mapAt(settings, "policy") : withKey({}, "preset", DEFAULT_PRESETS[kind]);
}

function textOf(value: unknown): string {
  return typeof value === "string" || typeof value === "number" ? String(value) : "";
}
