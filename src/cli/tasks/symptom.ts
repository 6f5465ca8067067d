import { createRun, parseScenario } from "../../scenario/index.ts";
import { loadThreadPrograms } from "../../../workers/plugins.node.ts";

await loadThreadPrograms();

/** Runs a scenario, and returns whether its first claim holds. Returns undefined if the scenario is invalid. */
export default function showsSymptom(text: string): boolean | undefined {
  const parsed = parseScenario(text, "incident.yaml");
  if (!parsed.ok) return undefined;
  const run = createRun(parsed.value, { record: "least" });
  run.advance();
  return run.result({ acceptsOutage: true }).claims[0]?.verdict === "valid";
}
