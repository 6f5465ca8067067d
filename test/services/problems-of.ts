import { parseScenario } from "../../src/scenario/index.ts";

/** What is wrong with some services whose first is `s`, each with its place and the nearest name: the first stands in line 4. */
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
