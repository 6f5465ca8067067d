import { expect, it } from "vitest";
import { recordEnd, recordStart, seriesOf, type RequestLog } from "../../src/metrics/request-log.ts";
import { mergeSeries } from "../../src/metrics/request-queries.ts";

it("merging series gives the same bins as recording all requests in one series", () => {
  const log: RequestLog = new Map();
  const all = seriesOf(log, "c", "all");
  const requests = [
    { series: seriesOf(log, "c", "read"), startUs: 10_000, endUs: 40_000, isSuccess: true },
    { series: seriesOf(log, "c", "write"), startUs: 20_000, endUs: 70_000, isSuccess: false },
    { series: seriesOf(log, "c", "cas"), startUs: 30_000, endUs: 250_000, isSuccess: true },
  ];
  for (const { series, startUs, endUs, isSuccess } of requests)
    for (const target of [series, all]) {
      recordStart(target, startUs);
      recordEnd(target, startUs, endUs, isSuccess);
    }
  const { byStart, byEnd } = mergeSeries(requests.map(({ series }) => series));
  expect(byStart.longestUs).toEqual([220_000]);
  expect(byStart).toEqual(all.byStart);
  expect(byEnd).toEqual(all.byEnd);
});
