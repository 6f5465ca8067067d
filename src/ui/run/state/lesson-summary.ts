import { details } from "virtual:gallery-details";
import { formatWordList } from "../../shared/format/list.ts";
import { scenarioFile, type GalleryHead } from "../../shared/catalog/scenarios.ts";

/** Returns a fallback lesson text: the scenario's summary and the properties that it violates. */
export async function readSummary({ name }: GalleryHead): Promise<string | undefined> {
  const summary = details[name]?.summary;
  const violated = expectedViolations((await scenarioFile(name))?.text ?? "");
  if (summary === undefined || violated.length === 0) return summary;
  return `${summary}\n\nAs written, the scenario violates ${formatWordList(violated.map((check) => `\`${check}\``))}.`;
}

/** Returns the checks that a scenario's text expects to fail, such as `linearizable: invalid`. */
export function expectedViolations(text: string): string[] {
  const [, checks = ""] = /^checks:(.*(?:\n[ -].*)*)/m.exec(text) ?? [];
  return Array.from(checks.matchAll(/([\w/-]+): invalid\b/g), ([, name]) => name!);
}
