import { expect, test } from "vitest";
import { findAlertFirings, priorRateOf } from "../../../../src/metrics/index.ts";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { incidentTimeline } from "../../../../src/ui/views/services/incident-timeline.ts";
import { RunLoad } from "../../../../src/session/analysis/load/run-load.ts";
import { CLOSED_LOOP, loadInfo, samplesOf } from "./load-info.ts";

const withoutSlo = loadInfo([
  { name: "shop", kind: "service" },
  { name: "people", kind: "clients", nodes: 2, calls: ["shop"] },
]);
const info = { ...withoutSlo, nodes: withoutSlo.nodes.map((node) => ({ ...node, slo: 0.999 })) };

/** Each client has 100 successes per 10 s sample, except in two periods in which it has 100 failures instead. */
const ROWS = 500;
const failed = (row: number): number =>
  100 * (Math.max(0, Math.min(row, 90) - 60) + Math.max(0, Math.min(row, 320) - 300));
const valueOf = (_: number, name: string, row: number): number =>
  name === "failed" ? failed(row) : name === "ok" ? row * 100 - failed(row) : 0;

test("fires the same alerts from chunked samples as from the whole run, and lists them in the incident timeline", () => {
  const { timesUs, values } = samplesOf(info, ROWS, valueOf);
  const slow = timesUs.map((us) => us * 100);
  const data = new RunData(info);
  const load = new RunLoad(info, data);
  for (let from = 0; from < ROWS; from += 7) {
    const width = info.measures.length;
    const rows = [from, from + 7] as const;
    data.samples!.append({
      timesUs: slow.slice(...rows),
      values: values.slice(rows[0] * width, rows[1] * width),
    });
    load.extend();
  }
  const bad = Array.from(slow, (_, row) => 2 * failed(row));
  const good = bad.map((count, row) => row * 200 - count);
  const whole = findAlertFirings(
    { timesUs: Array.from(slow), good, bad },
    0.999,
    priorRateOf([CLOSED_LOOP], []),
  );
  expect(load.alerts.firings).toEqual(whole);
  const unmonitored = new RunLoad(withoutSlo, data);
  unmonitored.extend();
  expect(unmonitored.alerts.firings).toEqual([]);
  expect(whole.map(({ alert }) => alert.name)).toEqual(["1h", "6h", "3d", "1h", "6h"]);
  expect(incidentTimeline(load, data, "shop", load.timeAt(100)).map(({ text }) => text)).toContain(
    "SLO alert: 14.4× burn rate over 1 h",
  );
});
