/** The settings of an imported scenario, each with what is known about it. */
import { formatPlainValue, parseDuration, sum } from "../../base/index.ts";
import { formatPath } from "../../scenario/index.ts";

export type Basis = "measured" | "lower bound" | "assumed";

/** A value and the evidence for it. */
export interface Finding {
  readonly value: unknown;
  /** Omitted for a value that is not a number, such as the name of a program. */
  readonly basis?: Basis;
  /** A phrase about the evidence. */
  readonly detail?: string;
  /** The lower bound of an assumed number or duration. */
  readonly atLeast?: number | string | undefined;
  /** Another value that the traces allow. The effect of the assumption is measured with it. */
  readonly alternative?: unknown;
  /** The effect of the alternative, if it is known without a simulation. */
  readonly effect?: string;
  /** The findings of which a map consists. They replace it when one of them becomes known. */
  readonly parts?: Findings;
}

/** Findings by the key of their setting. A nested `Findings` is a map in the scenario. */
export type Findings = Map<string, Finding | Findings>;

export const measured = (value: unknown, detail?: string): Finding => ({
  value,
  basis: "measured",
  ...(detail !== undefined && { detail }),
});

/** Returns the basis of a finding and its evidence, as a phrase. */
export const describeBasis = ({ basis, detail, atLeast }: Finding): string =>
  `${basis}${detail === undefined ? "" : `: ${detail}`}${atLeast === undefined ? "" : `; lower bound ${atLeast}`}`;

/** Returns NaN if a duration is invalid. It can have several units, as in `1m30s`. */
export function durationUsOf(value: unknown): number {
  const parts = formatPlainValue(value)
    .split(/(?<=[a-z])(?=\d)/)
    .map((part) => parseDuration(part));
  return sum(parts.map((part) => (part.ok ? part.value : NaN)));
}

/** Returns the nested findings under a key, which it adds if necessary. */
export function sectionOf(findings: Findings, key: string): Findings {
  const found = findings.get(key);
  if (!(found instanceof Map)) findings.set(key, found?.parts ?? new Map());
  return findings.get(key) as Findings;
}

/** Returns the finding under a key, or undefined if there is none or a map. */
export function findingOf(findings: Findings, key: string): Finding | undefined {
  const found = findings.get(key);
  return found instanceof Map ? undefined : found;
}

/** Returns findings as the plain value of a setting. */
export const valueOf = (found: Finding | Findings): unknown =>
  found instanceof Map
    ? Object.fromEntries(Array.from(found, ([key, one]) => [key, valueOf(one)]))
    : found.value;

/** Yields each finding with the path of its setting. */
export function* settingsOf(findings: Findings, above: readonly string[] = []): Generator<[string, Finding]> {
  for (const [key, one] of findings)
    if (one instanceof Map) yield* settingsOf(one, [...above, key]);
    else yield [formatPath([...above, key]), one];
}
