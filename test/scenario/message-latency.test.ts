import { expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { createRun, parseScenario } from "../../src/scenario/index.ts";
import { open } from "./open.ts";

const scenario = (network: string): string => `lightcone: 2
title: T
cluster: { program: raft, nodes: 1 }
network: ${network}
workload: { clients: 1, script: [{ at: 2s, client: c1, write: [x, 1] }] }
run: { until: 3s }
`;

/** Returns the time from a client's request to its response, in microseconds. */
function roundTripUs(network: string): number {
  const run = createRun(open(scenario(network)));
  run.advance();
  const [call, answer] = valuesOf(run.cluster.history);
  return answer!.timeUs - call!.timeUs;
}

it("latencyByMessage overrides a link's latency for specific message types", () => {
  expect(roundTripUs("{ latency: 3ms }")).toBe(6_000);
  expect(roundTripUs("{ latency: 3ms, latencyByMessage: { Request: 10ms } }")).toBe(13_000);
  expect(
    roundTripUs("{ latency: 3ms, clients: { latencyByMessage: { Request: 10ms, Response: 1ms } } }"),
  ).toBe(11_000);
  const links = "links: [{ from: n1, to: c1, latencyByMessage: { Response: 20ms } }]";
  expect(roundTripUs(`{ latency: 3ms, ${links} }`)).toBe(23_000);
});

it("rejects an unknown message type and suggests the nearest name", () => {
  const parsed = parseScenario(scenario("{ latencyByMessage: { Requst: 1ms } }"), "f.yaml");
  expect(parsed.ok ? [] : parsed.error).toMatchObject([
    { line: 4, problem: 'unknown message type "Requst"', nearest: "Request" },
  ]);
});
