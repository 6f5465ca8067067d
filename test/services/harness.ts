import { valuesOf } from "../../src/base/index.ts";
import { createRun, type Run } from "../../src/scenario/index.ts";
import { evaluate, open } from "../scenario/open.ts";

/** Marker for the `more` argument that enables connections, so that peers detect a crash immediately. */
export const WITH_CONNECTIONS = "# with connections";

/** Runs services and clients to completion on a network with zero latency. */
export function runOf(services: string, clients: string, more = "", until = "60s"): Run {
  const connections = more.includes(WITH_CONNECTIONS) ? ", connections: {}" : "";
  const run = createRun(
    open(`lightcone: 2
title: Services
network: { latency: 0${connections} }
services:
${indented(services)}
clients:
${indented(clients)}
run: { until: ${until} }
${more}`),
  );
  run.advance();
  return run;
}

/** Returns the responses in time order, each as its key, its time in milliseconds and its error, if any. */
export function collectResponses(
  services: string,
  clients: string,
  more = "",
  until?: string,
): (readonly [string, number, string?])[] {
  const { cluster } = runOf(services, clients, more, until);
  return valuesOf(cluster.history)
    .filter(({ type }) => type !== "invoke")
    .map(({ key, timeUs, error }) => {
      const at = Math.round(timeUs / 1000);
      return error === undefined ? [key!, at] : [key!, at, error];
    });
}

function indented(text: string): string {
  return text.trim().replaceAll(/^/gm, "  ");
}

/** Returns the completed operations in time order as `type value`, such as `ok 1` or `info 2`. */
export function outcomesOf(services: string, clients: string, more = ""): string[] {
  return valuesOf(runOf(services, clients, more).cluster.history)
    .filter(({ type }) => type !== "invoke")
    .map(({ type, value }) => `${type} ${JSON.stringify(value)}`);
}

/** Returns the values of metrics at the end of a run, in the order of `names`. */
export function metricsOf(
  names: readonly string[],
  services: string,
  clients: string,
  more = "",
  until?: string,
): (number | null)[] {
  const { metrics } = evaluate(runOf(services, clients, `${more}\nmetrics: [${names.join(", ")}]`, until));
  return names.map((name) => metrics[name]!);
}

/** Returns a client of `s` that starts the given operations, such as `write: [x, 1]`, at 1 s, 2 s, and so on. */
export function script(operations: readonly string[], settings = "policy: {}"): string {
  const steps = operations.map((operation, index) => `{ at: ${index + 1}s, client: c, ${operation} }`);
  return `p: { calls: s, count: [c], ${settings}, script: [${steps.join(", ")}] }`;
}
