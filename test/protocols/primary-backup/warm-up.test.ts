import { expect, it } from "vitest";
import { findSkippedFaults } from "../../../src/scenario/index.ts";
import { metricsOf, runOf } from "../../services/harness.ts";

/** Returns the median latency in some windows. An idle node responds to a read after one `cpuPerEvent`. */
function latenciesOf(faults: string, windows: readonly string[]): (number | null)[] {
  const options =
    "mode: async, failover: manual, heartbeatInterval: 1s, warmUp: { duration: 20s, initialSpeed: 20% }";
  return metricsOf(
    windows.map((window) => `latency p50 ${window}`),
    `db: { program: primary-backup, nodes: 2, cpuPerEvent: 1200us, options: { ${options} } }`,
    "app: { calls: db, rate: 7/s, arrivals: constant, mix: { read: 1 } }",
    `faults: [${faults}]`,
    "40s",
  );
}

const PROMOTION = "{ at: 10s, admin: db2, command: promote }";

it("raises the speed of a new primary from 20% through 40%, 60% and 80%", () => {
  const windows = [5, 11, 16, 21, 26, 31].map((from) => `from ${from}s to ${from + 3}s`);
  expect(latenciesOf(PROMOTION, windows)).toEqual([1.2, 6, 3, 2, 1.5, 1.2]);
});

it("slows a former primary down only if it has restarted", () => {
  const failback = `${PROMOTION}, { at: 20s, admin: db1, command: promote }`;
  expect(latenciesOf(failback, ["from 21s to 24s"])).toEqual([1.2]);
  expect(latenciesOf(`${failback}, { at: 15s, crash: db1, for: 1s }`, ["from 21s to 24s"])).toEqual([6]);
});

it("does not list its steps among the faults without effect", () => {
  const run = runOf(
    "db: { program: primary-backup, nodes: 2, options: { failover: manual, warmUp: { duration: 2s, initialSpeed: 20% } } }",
    "app: { calls: db, rate: 7/s }",
    "faults: [{ at: 1s, admin: db2, command: promote }]",
    "4s",
  );
  expect(findSkippedFaults(run.scenario, "1", run.cluster)).toEqual([]);
});
