import { useEffect, useMemo, useState } from "react";
import {
  MESSAGE_FAMILIES,
  RunBins,
  type BinCounter,
  type Series,
  type TimeSeries,
} from "../../../session/index.ts";
import { goToEvent } from "../../run/state/player.ts";
import { runNow, useRunData } from "../../run/state/run-store.ts";
import { useSeenUs } from "./use-run-so-far.ts";

export interface Chart extends TimeSeries {
  readonly remarks?: readonly string[];
  /** Goes to a representative event of a point, such as the completion of its slowest operation. */
  readonly onPick?: (point: number) => void;
}

/** Polling interval once the bins are up to date. */
const POLL_INTERVAL_MS = 250;
/** Time budget for one batch, so that binning does not block rendering. */
const TIME_BUDGET_MS = 8;

/**
 * Returns the charts of the run's operations, messages and terms up to the playhead, or undefined while its trace is
 * being counted.
 */
export function useTraceCharts(isEnabled: boolean): readonly Chart[] | undefined {
  const { info, data } = useRunData();
  const bins = useMemo(
    () => (info && data && isEnabled ? new RunBins(info, data) : undefined),
    [info, data, isEnabled],
  );
  const [counted, setCounted] = useState<{ readonly bins: RunBins; readonly charts: readonly Chart[] }>();
  const seenUs = useSeenUs(bins?.bins.widthUs ?? Infinity);
  useEffect(() => {
    if (bins === undefined) return;
    let [timer, records] = [0, -1];
    const count = (): void => {
      const endMs = performance.now() + TIME_BUDGET_MS;
      const isDone = bins.extend(() => performance.now() > endMs);
      const available = data!.columns.length + data!.pending.length;
      if (isDone && available !== records) {
        records = available;
        setCounted({ bins, charts: chartsOf(bins, info!.untilUs) });
      }
      timer = window.setTimeout(count, isDone ? POLL_INTERVAL_MS : 0);
    };
    count();
    return () => clearTimeout(timer);
  }, [bins, info, data]);
  if (counted === undefined || counted.bins !== bins) return undefined;
  return counted.charts.map((chart) => {
    const shown = chart.timesUs.filter((timeUs) => timeUs <= seenUs).length;
    return { ...chart, series: chart.series.map((one) => ({ ...one, values: one.values.slice(0, shown) })) };
  });
}

const FAMILY_TONES = { append: "blue", vote: "retry", client: "ink", other: "muted" } as const;
const FAMILY_DASHES = { append: "solid", vote: "dashed", client: "dotted", other: "solid" } as const;

function chartsOf(bins: RunBins, untilUs: number): Chart[] {
  const { completed, sent, lost } = bins;
  const timesUs = Array.from({ length: bins.bins.count }, (_, bin) =>
    Math.min(untilUs, (bin + 1) * bins.bins.widthUs),
  );
  const rate = (label: string, counter: BinCounter, look: Partial<Series>): Series[] =>
    counter.total === 0 ? [] : [{ label, values: Array.from(bins.perSecond(counter)), ...look }];
  const gauge = (label: string, values: Float64Array, look?: Partial<Series>): Series[] =>
    values.some((value) => value > 0) ? [{ label, values: Array.from(values), ...look }] : [];
  const latency = (fraction: number): Series["values"] =>
    timesUs.map((_, bin) => {
      const us = bins.latency(bin, fraction);
      return us === null ? undefined : us / 1e3;
    });
  const goTo = (event: number | undefined): void => {
    if (event !== undefined && event >= 0) goToEvent(event);
  };
  const goToFirst = (counters: readonly BinCounter[]) => (bin: number) =>
    goTo(counters.map((counter) => counter.firstEvent(bin)).find((event) => event >= 0));
  const charts: Omit<Chart, "timesUs">[] = [
    {
      title: "Latency of all completed operations",
      unit: "ms",
      series: Object.values(completed).some(({ total }) => total > 0)
        ? [
            { label: "p99", values: latency(0.99), tone: "ink" },
            { label: "p50", values: latency(0.5), tone: "blue", dash: "dashed" },
          ]
        : [],
      onPick(bin) {
        const operation = runNow().data?.operations.all[bins.slowestOperation(bin)];
        if (operation) goToEvent(operation.completeEvent, { kind: "operation", index: operation.index });
      },
    },
    {
      title: "Operations completed",
      unit: "per s",
      series: [
        ...rate("Succeeded", completed.ok, { tone: "ok" }),
        ...rate("Failed", completed.fail, { tone: "muted", dash: "dashed" }),
        ...rate("Unknown", completed.info, { tone: "olive", dash: "dotted" }),
      ],
      // A failure is more informative than a success.
      onPick: goToFirst([completed.fail, completed.info, completed.ok]),
    },
    {
      title: "Messages sent",
      unit: "per s",
      series: MESSAGE_FAMILIES.flatMap((family) =>
        rate(family, sent[family], { tone: FAMILY_TONES[family], dash: FAMILY_DASHES[family] }),
      ),
      onPick: goToFirst(Object.values(sent)),
    },
    {
      title: "Messages in flight or queued",
      unit: "messages",
      series: gauge("Interval peak", bins.peakInFlight()),
    },
    {
      title: "Messages dropped",
      unit: "per s",
      series: rate("Dropped", lost, { tone: "fault" }),
      onPick: goToFirst([lost]),
    },
    {
      title: "Highest term",
      remarks: timesUs.map((_, bin) => bins.leader(bin)),
      unit: "",
      series: gauge("Term", bins.terms(), { isStepped: true }),
      onPick: (bin) => goTo(bins.roleEvent(bin)),
    },
  ];
  return charts.filter(({ series }) => series.length > 0).map((chart) => ({ ...chart, timesUs }));
}
