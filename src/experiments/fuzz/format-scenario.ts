import { formatFlowYaml } from "../../scenario/index.ts";
import type { RawScenario } from "./fuzz-target.ts";

/** Maximum line length, in characters. */
const MAX_LINE_LENGTH = 100;

/** Preferred order of top-level keys. */
const KEY_ORDER = [
  "lightcone",
  "title",
  "summary",
  "cluster",
  "services",
  "network",
  "clients",
  "workload",
  "faults",
];

/** Formats scenario data as readable YAML. Values that fit on one line use flow style. */
export function formatScenarioYaml(data: RawScenario): string {
  const rank = (key: string): number => (KEY_ORDER.includes(key) ? KEY_ORDER.indexOf(key) : KEY_ORDER.length);
  const entries = Object.entries(data).sort(([a], [b]) => rank(a) - rank(b));
  return entries.map(([key, value]) => `${formatEntry(key, value, "")}\n`).join("");
}

function formatEntry(key: string, value: unknown, indent: string): string {
  const line = `${indent}${key}: ${formatFlowYaml(value)}`;
  if (line.length <= MAX_LINE_LENGTH || typeof value !== "object" || value === null) return line;
  const within = Array.isArray(value)
    ? value.map((item) => `${indent}  - ${formatFlowYaml(item)}`)
    : Object.entries(value).map(([name, one]) => formatEntry(name, one, `${indent}  `));
  return [`${indent}${key}:`, ...within].join("\n");
}
