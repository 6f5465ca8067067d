import {
  BurnRateMonitor,
  isSuccess,
  priorRateOf,
  ResponseCountSeries,
  type ClientLoadPlan,
  type Firing,
} from "../../../metrics/index.ts";
import type { ClientHistory } from "../trace/client-history.ts";
import type { Samples } from "../trace/samples.ts";

/** Evaluates each client group's error budget burn rate alerts as samples arrive. */
export class Alerts {
  /**
   * The intervals during which alerts fired, in chronological order. An alert counts as firing while it fires for any
   * client group.
   */
  firings: readonly Firing[] = [];
  readonly #groups: readonly {
    series: GroupSeries;
    responses: ResponseCountSeries;
    monitor: BurnRateMonitor;
  }[];
  readonly #responsesByNode = new Map<number, ResponseCountSeries>();
  #rows = 0;
  #entries = 0;

  constructor(
    clients: readonly {
      series: GroupSeries;
      nodes: readonly number[];
      objective: number;
      loads: readonly ClientLoadPlan[];
    }[],
  ) {
    const all = clients.flatMap(({ loads }) => loads);
    this.#groups = clients.map(({ series, nodes, objective, loads }) => {
      const responses = new ResponseCountSeries();
      for (const node of nodes) this.#responsesByNode.set(node, responses);
      return {
        series,
        responses,
        monitor: new BurnRateMonitor(responses, objective, priorRateOf(loads, all)),
      };
    });
  }

  /**
   * Updates the alerts with the metrics samples taken since the last call. Each `GroupSeries` that was passed to the
   * constructor must already contain those samples.
   */
  extend({ length, timesUs }: Samples, history: ClientHistory): void {
    for (; this.#rows < length; this.#rows++) {
      const timeUs = timesUs[this.#rows]!;
      this.#addCompletions(history, timeUs);
      for (const { series, responses } of this.#groups) {
        const total = (measure: string): number => series.at(measure, this.#rows) ?? 0;
        responses.addSample(
          timeUs,
          total("ok") - total("slow"),
          total("failed") + total("unknown") + total("slow"),
        );
      }
    }
    this.#addCompletions(history, Infinity);
    for (const { monitor } of this.#groups) monitor.extend();
    const merged: Firing[] = [];
    for (const firing of this.#groups
      .flatMap(({ monitor: watch }) => watch.firings)
      .sort((a, b) => a.fromUs - b.fromUs)) {
      const index = merged.findLastIndex(({ alert }) => alert === firing.alert);
      const last = merged[index];
      if (last === undefined || last.toUs < firing.fromUs) merged.push(firing);
      else merged[index] = { ...last, toUs: Math.max(last.toUs, firing.toUs) };
    }
    this.firings = merged;
  }

  #addCompletions(history: ClientHistory, beforeUs: number): void {
    for (; (history.at(this.#entries)?.timeUs ?? Infinity) < beforeUs; this.#entries++) {
      const entry = history.at(this.#entries)!;
      if (entry.type === "invoke" || (entry.update?.position ?? "last") !== "last") continue;
      const succeeded = Number(isSuccess(entry) && entry.isSlow !== true);
      this.#responsesByNode.get(entry.node)?.addCompletions(entry.timeUs, succeeded, 1 - succeeded);
    }
  }
}

/**
 * The metrics of a set of nodes, such as the replicas of one service, as time series. Each metric, such as `queued`, is
 * summed over the nodes at every sample. Sums are computed on demand.
 */
export class GroupSeries {
  readonly #samples: Samples;
  readonly #columns: ReadonlyMap<string, readonly number[]>;
  readonly #sums = new Map<string, number[]>();

  /**
   * @param samples - The run's metrics, as a table with one row per sampling time and one column per metric and node.
   * @param columns - For each metric name, the indices of the columns to sum, one per node.
   */
  constructor(samples: Samples, columns: ReadonlyMap<string, readonly number[]>) {
    this.#samples = samples;
    this.#columns = columns;
  }

  /**
   * Returns a gauge's value or a counter's cumulative total at a row. Returns 0 for a row out of range, and undefined
   * for an unknown measure.
   */
  at(name: string, row: number): number | undefined {
    const columns = this.#columns.get(name);
    if (columns === undefined) return undefined;
    const samples = this.#samples;
    if (row < 0 || row >= samples.length) return 0;
    if (columns.length === 1) return samples.at(row, columns[0]!);
    let sums = this.#sums.get(name);
    if (sums === undefined) this.#sums.set(name, (sums = []));
    while (sums.length <= row) {
      const next = sums.length;
      sums.push(columns.reduce((sum, column) => sum + samples.at(next, column), 0));
    }
    return sums[row] ?? 0;
  }

  /** Returns a counter's increase over the rows in (from, to]. */
  between(name: string, from: number, to: number): number {
    return (this.at(name, to) ?? 0) - (this.at(name, from) ?? 0);
  }
}
