import { parseDuration } from "../../../base/index.ts";
import { policyPresets } from "../../../session/index.ts";
import { mapAt, withSettings, type Component, type Data } from "./systems.ts";

/** One setting in a call policy. */
export interface PolicyField {
  readonly label: string;
  /**
   * Path of the setting within the policy: a top-level key such as `timeout`, or a section and a key such as
   * `retry.maxAttempts`. The sections are called layers.
   */
  readonly path: readonly [string] | readonly [layer: string, key: string];
  /**
   * Default values. `defaultWithoutLayer` applies if the policy lacks the setting's layer, such as `retry`.
   * `defaultWithLayer` applies if the layer is present but omits the key.
   */
  readonly without: string;
  readonly within: string;
  readonly choices: readonly string[];
}

export const POLICY_FIELDS: readonly PolicyField[] = [
  {
    label: "timeout",
    path: ["timeout"],
    without: "none",
    within: "none",
    choices: ["200ms", "500ms", "1s", "3s"],
  },
  {
    label: "attempts",
    path: ["retry", "maxAttempts"],
    without: "1",
    within: "3",
    choices: ["1", "2", "3", "5"],
  },
  {
    label: "backoff",
    path: ["retry", "initialBackoff"],
    without: "none",
    within: "50ms",
    choices: ["0ms", "50ms", "200ms", "1s"],
  },
  {
    label: "budget",
    path: ["retryBudget", "maxTokens"],
    without: "none",
    within: "500",
    choices: ["10", "100", "500"],
  },
  {
    label: "breaker opens",
    path: ["circuitBreaker", "failureRateThreshold"],
    without: "never",
    within: "50%",
    choices: ["50%", "90%", "5"],
  },
];

/** Shown instead of a number when attempts are unlimited. */
const UNLIMITED = "unlimited";

export const presetNames: readonly string[] = Object.keys(policyPresets);

/** Returns the name in the policy's `preset` field, or an empty string if there is none. */
export function presetOf(policy: Data): string {
  const like = policy["preset"];
  return Array.isArray(like) ? like.join(", ") : typeof like === "string" ? like : "";
}

/** Returns the value set in the scenario, or an empty string if it is unset. */
export function explicitPolicyValue(policy: Data, { path }: PolicyField): string {
  return textOf(valueAt(policy, path) ?? valueAt(policy, [path[0], "consecutiveFailures"]));
}

/** Returns the value that applies if the scenario sets none: the preset's value or the default. */
export function defaultPolicyValue(policy: Data, { path, without, within }: PolicyField): string {
  const name = presetOf(policy).split("@")[0]!;
  const preset = (Object.hasOwn(policyPresets, name) ? policyPresets[name]!.policy : {}) as Data;
  const [layer] = path;
  const hasLayer = policy[layer] !== undefined || preset[layer] !== undefined;
  const failures = valueAt(preset, [layer, "consecutiveFailures"]);
  if (failures !== undefined) return `${textOf(failures)} failures`;
  return textOf(valueAt(preset, path)) || (hasLayer ? within : without);
}

/** The attempts of a call that gets no response. */
export interface Attempts {
  readonly timeoutUs: number;
  /** Maximum backoff before each retry. Includes only the retries that are drawn. */
  readonly waitsUs: readonly number[];
  /** Total number of attempts, or Infinity if the policy retries forever. */
  readonly tries: number;
}

const MAX_DRAWN_ATTEMPTS = 5;

/** Returns the attempt schedule of a policy, or undefined if its timeout is absent or not a fixed duration. */
export function attemptsOf(policy: Data): Attempts | undefined {
  const [timeout, tries, wait] = POLICY_FIELDS.map(
    (field) => explicitPolicyValue(policy, field) || defaultPolicyValue(policy, field),
  );
  const timeoutUs = parseDuration(timeout!);
  if (!timeoutUs.ok || timeoutUs.value === 0) return undefined;
  const count = tries === UNLIMITED ? Infinity : Number(tries);
  const waitUs = parseDuration(wait!);
  const firstUs = waitUs.ok ? waitUs.value : 0;
  const retries = Math.min(MAX_DRAWN_ATTEMPTS, count) - 1;
  const waitsUs = Array.from({ length: Math.max(0, retries) }, (_, index) => firstUs * 2 ** index);
  return { timeoutUs: timeoutUs.value, waitsUs, tries: count };
}

/**
 * Returns how many retries a client sends before exhausting its retry budget if every call fails. Returns undefined if
 * there is no budget.
 */
export function retriesOfBudget(policy: Data): number | undefined {
  const valueOf = (key: string, within: string): number =>
    Number(
      explicitPolicyValue(policy, fieldOf(key, within)) || defaultPolicyValue(policy, fieldOf(key, within)),
    );
  const tokens = valueOf("maxTokens", "500");
  const price = valueOf("retryCost", "5");
  return price > 0 && tokens > 0 ? Math.floor(tokens / price) : undefined;
}

const fieldOf = (key: string, within: string): PolicyField => ({
  label: key,
  path: ["retryBudget", key],
  without: "0",
  within,
  choices: [],
});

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
  return withKey(policy, first, withKey(layer, isCount ? "consecutiveFailures" : second, value));
}

/**
 * Applies a library preset. Removes the policy's own values for the top-level keys that the preset defines, and
 * preserves its other keys.
 */
export function withPreset(policy: Data, name: string): Data {
  const { preset: _, ...own } = policy;
  if (name === "") return own;
  const decided = Object.keys(policyPresets[name]!.policy);
  const left = Object.entries(own).filter(([key]) => !decided.includes(key));
  return { preset: name, ...Object.fromEntries(left) };
}

export function withPolicy(data: Data, caller: Component, policy: Data): Data {
  return withSettings(data, caller, withKey(caller.settings, "policy", policy));
}

/** Sets a key, or removes it if the value is undefined or an empty object. */
function withKey(map: Data, key: string, value: unknown): Data {
  const { [key]: _, ...others } = map;
  const isEmpty = value === undefined || (typeof value === "object" && Object.keys(value!).length === 0);
  return isEmpty ? others : { ...map, [key]: value };
}

function valueAt(policy: Data, [first, second]: PolicyField["path"]): unknown {
  return second === undefined ? policy[first] : mapAt(policy, first)[second];
}

function textOf(value: unknown): string {
  // Presets use this value for unlimited retries.
  if (value === Number.MAX_SAFE_INTEGER) return UNLIMITED;
  return typeof value === "string" || typeof value === "number" ? String(value) : "";
}
