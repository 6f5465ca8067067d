/** The settings of a program that exists, by name and version. */
export interface Versioned {
  /** Versions that behave so; the first one is meant when none is named. */
  readonly versions: readonly string[];
}

/** A name after `like` that means no preset. */
export interface UnknownPreset {
  readonly found: string;
  readonly problem: string;
  readonly accepted: readonly string[];
}

/** The preset that `aws-sdk` or `aws-sdk@3.43` names: a version stands for all that begin with it. */
export function findPreset<P extends Versioned>(
  presets: Readonly<Record<string, P>>,
  wanted: string,
): P | UnknownPreset {
  const [name = "", version] = wanted.split("@");
  const preset = Object.hasOwn(presets, name) ? presets[name] : undefined;
  if (preset === undefined)
    return { found: wanted, problem: `unknown preset "${name}"`, accepted: Object.keys(presets) };
  if (version === undefined || preset.versions.some((one) => `${one}.`.startsWith(`${version}.`)))
    return preset;
  const accepted = preset.versions.map((one) => `${name}@${one}`);
  return { found: wanted, problem: `version ${version} of ${name} is not known here`, accepted };
}

/** Settings on top of others: groups of them are joined key by key. */
export function override<T extends object>(under: T, over: T): T {
  const joined = { ...under } as Record<string, unknown>;
  for (const [key, value] of Object.entries(over)) {
    const before = joined[key];
    joined[key] = isGroup(before) && isGroup(value) ? { ...before, ...value } : value;
  }
  return joined as T;
}

function isGroup(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
