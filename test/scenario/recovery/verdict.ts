import { formatRecovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

/** Runs a scenario, given as the contents of its YAML flow collections, and returns its recovery verdict as "title: reason". */
export function verdictOf(
  services: string,
  clients: string,
  faults: string,
  seconds: number,
  events = 20_000_000,
): string {
  const text = `lightcone: 2\ntitle: T\nservices: { ${services} }\nclients: { ${clients} }\nfaults: [${faults}]\nchecks: []\nrun: { until: ${seconds}s, limits: { events: ${events} } }`;
  const run = createRun(open(text), { record: "least", analyzesRecovery: true });
  run.advance();
  const { title, reason } = formatRecovery(run.result().recovery!);
  return `${title}: ${reason}`;
}
