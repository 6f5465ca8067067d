import { valuesOf } from "../../src/base/index.ts";
import { createRun, type Run } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";

/** Processes notice at once when another one is killed. */
export const WITH_CONNECTIONS = "# with connections";

/** A run of some services with clients whose network takes no time, up to its end. */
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

/** Answers in order of time: the value asked for or the key, the time in ms, and the error. */
export function answersOf(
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

/** The completed operations of a run as `type value`, in order of time: `ok 1`, `info 2`. */
export function outcomesOf(services: string, clients: string, more = ""): string[] {
  return valuesOf(runOf(services, clients, more).cluster.history)
    .filter(({ type }) => type !== "invoke")
    .map(({ type, value }) => `${type} ${JSON.stringify(value)}`);
}

/** The values of metrics at the end of a run, in the order of `names`. */
export function metricsOf(
  names: readonly string[],
  services: string,
  clients: string,
  more = "",
  until?: string,
): (number | null)[] {
  const { metrics } = runOf(services, clients, `${more}\nmetrics: [${names.join(", ")}]`, until).result();
  return names.map((name) => metrics[name]!);
}

/** One client of `s` that begins the given operations at 1 s, 2 s, and so on: `write: [x, 1]`. */
export function script(operations: readonly string[], settings = "policy: {}"): string {
  const steps = operations.map((operation, index) => `{ at: ${index + 1}s, client: c, ${operation} }`);
  return `p: { calls: s, count: [c], ${settings}, script: [${steps.join(", ")}] }`;
}
