import { parseScenario } from "../../src/scenario/index.ts";

/**
 * Returns the validation errors of a `services` section, each with its source location and suggestion. The first
 * service must be named `s`, and starts on line 4.
 */
export function problemsOf(services: string): string[] {
  const text = `lightcone: 2
title: Services
services:
  ${services.replaceAll("\n", "\n  ")}
clients: { people: { calls: s } }
run: { until: 1s }
`;
  const parsed = parseScenario(text, "test.yaml");
  return parsed.ok
    ? []
    : parsed.error.map(({ line, column, problem, nearest }) =>
        [`${line}:${column}`, problem, ...(nearest === undefined ? [] : [`(${nearest}?)`])].join(" "),
      );
}
