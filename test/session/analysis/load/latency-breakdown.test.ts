import { expect, test } from "vitest";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { RunLoad } from "../../../../src/session/analysis/load/run-load.ts";
import {
  clientLatencyBreakdown,
  residenceTimeBreakdown,
  LATENCY_COMPONENTS,
} from "../../../../src/session/analysis/load/latency-breakdown.ts";
import { LATENCY_COMPONENT } from "../../../../src/rpc/index.ts";
import { loadInfo, samplesOf } from "./load-info.ts";

const info = loadInfo([
  { name: "shop", kind: "service" },
  { name: "people", kind: "clients", calls: ["shop"] },
]);

test("splits a service's time in system into queue time and service time", () => {
  const data = new RunData(info);
  const totals: Readonly<Record<string, number>> = {
    arrived: 100,
    offered: 100,
    served: 100,
    "busy-slot-time": 5e6,
    "in-flight-time": 35e6,
    departed: 100,
    "residence-time": 35e6,
  };
  data.samples!.append(
    samplesOf(info, 50, (_, name, row) =>
      name === "queue-length" ? 30 : ((totals[name] ?? 0) * (row + 1)) / 10,
    ),
  );
  const load = new RunLoad(info, data);
  load.extend();
  const shares = residenceTimeBreakdown(load, load.groups[0]!, 49);
  expect(shares.map(({ name, us }) => [name, Math.round(us / 1000)])).toEqual([
    ["queue", 300],
    ["in service", 50],
  ]);
});

test.each([
  [0, ["queue or calls", "in service"]],
  [4, ["in service", "non-blocking calls"]],
  [20, ["queue or calls", "in service"]],
])(
  "divides the time outside a slot only if the samples (%i) match the exact mean of 4",
  (inFlight, names) => {
    const caller = loadInfo([
      { name: "shop", kind: "service", calls: ["stock"] },
      { name: "stock", kind: "service" },
    ]);
    const data = new RunData(caller);
    const totals: Readonly<Record<string, number>> = {
      arrived: 100,
      served: 100,
      "busy-slot-time": 1e6,
      "in-flight-time": 4e6,
      departed: 100,
      "residence-time": 4e6,
    };
    data.samples!.append(
      samplesOf(caller, 50, (_, name, row) =>
        name === "in-flight" ? inFlight : ((totals[name] ?? 0) * (row + 1)) / 10,
      ),
    );
    const load = new RunLoad(caller, data);
    load.extend();
    expect(residenceTimeBreakdown(load, load.groups[0]!, 49).map(({ name }) => name)).toEqual(names);
  },
);

test("shows the clients' latency breakdown for both the clients and the service that they call", () => {
  const data = new RunData(info);
  const totals: Readonly<Record<string, number>> = { ok: 10, "queue-time": 2e6, "network-time": 1e5 };
  data.samples!.append(samplesOf(info, 50, (_, name, row) => ((totals[name] ?? 0) * (row + 1)) / 10));
  const load = new RunLoad(info, data);
  load.extend();
  for (const group of load.groups) {
    const shares = clientLatencyBreakdown(load, group, 49);
    expect(shares.map(({ name, us }) => [name, Math.round(us / 1000)])).toEqual([
      ["queue", 200],
      ["network", 10],
    ]);
  }
});

test("lists the same latency components in the UI as the engine measures", () => {
  expect(LATENCY_COMPONENTS.toSorted()).toEqual(Object.keys(LATENCY_COMPONENT).toSorted());
});
