import { expect, test } from "vitest";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { incidentTimeline } from "../../../../src/ui/views/services/incident-timeline.ts";
import { RunLoad } from "../../../../src/session/analysis/load/run-load.ts";
import { loadInfo, samplesOf } from "../../../session/analysis/load/load-info.ts";

const info = loadInfo([
  { name: "shop", kind: "service" },
  { name: "people", kind: "clients", calls: ["shop"] },
]);

/** All slots are busy briefly at 1 s, and permanently from 2 s on. From 3 s on, half of the requests are retries. */
function value(_: number, name: string, row: number): number {
  if (name === "active") return row === 9 || row >= 19 ? 4 : 1;
  if (name === "concurrency") return 4;
  if (name === "offered") return row * 10;
  return name === "offered-retries" ? Math.max(0, row - 29) * 5 : 0;
}

test("lists the sustained symptoms after the last fault in time order", () => {
  const data = new RunData(info);
  data.samples!.append(samplesOf(info, 60, value));
  data.faults.spans = [
    { id: 0, event: 0, startUs: 500_000, text: "slow-link n1", kind: "slow-link", nodes: [0] },
  ];
  const load = new RunLoad(info, data);
  load.extend();
  const story = (row: number): string[] =>
    incidentTimeline(load, data, "shop", load.timeAt(row)).map(
      ({ timeUs, text }) => `${timeUs / 1e6} ${text}`,
    );
  expect(story(3)).toEqual([]);
  expect(story(59)).toEqual(["0.5 slow-link n1", "2 concurrency limit of 4 reached", "3.1 retries begin"]);
  // A fault without an effect has no incident timeline.
  expect(incidentTimeline(load, data, "shop", load.timeAt(59), { skippedFaultIds: [0], checks: [] })).toEqual(
    [],
  );
});
