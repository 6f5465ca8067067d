import { isRecord } from "../base/index.ts";

/** A preset that models specific versions of real software. */
export interface Versioned {
  /** The versions of the real software that behave as this preset models. The first is the default. */
  readonly versions: readonly string[];
}

/** The error for a `preset` value that matches no preset. */
export interface UnknownPreset {
  readonly found: string;
  readonly problem: string;
  readonly accepted: readonly string[];
}

/**
 * Looks up a preset by a name such as `aws-sdk` or `aws-sdk@3.43`. A partial version such as `3.43` matches every
 * `3.43.x`.
 */
export function findPreset<P extends Versioned>(
  presets: Readonly<Record<string, P>>,
  requested: string,
): P | UnknownPreset {
  const [name = "", version] = requested.split("@");
  const preset = Object.hasOwn(presets, name) ? presets[name] : undefined;
  if (preset === undefined)
    return { found: requested, problem: `unknown preset "${name}"`, accepted: Object.keys(presets) };
  if (version === undefined || preset.versions.some((one) => `${one}.`.startsWith(`${version}.`)))
    return preset;
  const accepted = preset.versions.map((one) => `${name}@${one}`);
  return { found: requested, problem: `unknown version ${version} of ${name}`, accepted };
}

/** Merges two sets of settings, with the second taking precedence. Nested objects are merged one level deep. */
export function override<T extends object>(base: T, overrides: T): T {
  const merged = { ...base } as Record<string, unknown>;
  for (const [key, value] of Object.entries(overrides)) {
    const before = merged[key];
    merged[key] = isRecord(before) && isRecord(value) ? { ...before, ...value } : value;
  }
  return merged as T;
}
