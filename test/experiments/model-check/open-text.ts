import { parseScenario, type Scenario } from "../../../src/scenario/index.ts";

/** Parses a one-second scenario with the given sections. */
export function openText(sections: string): Scenario {
  const text = sections.includes("lightcone:")
    ? sections
    : `lightcone: 2\ntitle: t\nrun: { until: 1s }\n${sections}`;
  const scenario = parseScenario(text, "test.yaml");
  if (!scenario.ok) throw new Error(JSON.stringify(scenario.error));
  return scenario.value;
}
