import { flowText } from "../../scenario/index.ts";
import type { DocumentData } from "./subject.ts";

/** Maximum line length, in characters. */
const WIDTH = 100;

/** Preferred order of top-level keys. */
const ORDER = [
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
export function documentText(data: DocumentData): string {
  const rank = (key: string): number => (ORDER.includes(key) ? ORDER.indexOf(key) : ORDER.length);
  const entries = Object.entries(data).sort(([a], [b]) => rank(a) - rank(b));
  return entries.map(([key, value]) => `${entryText(key, value, "")}\n`).join("");
}

function entryText(key: string, value: unknown, indent: string): string {
  const line = `${indent}${key}: ${flowText(value)}`;
  if (line.length <= WIDTH || typeof value !== "object" || value === null) return line;
  const within = Array.isArray(value)
    ? value.map((item) => `${indent}  - ${flowText(item)}`)
    : Object.entries(value).map(([name, one]) => entryText(name, one, `${indent}  `));
  return [`${indent}${key}:`, ...within].join("\n");
}
