import {
  ResponseCountSeries,
  BurnRateMonitor,
  isSuccess,
  priorRateOf,
  type ClientLoadPlan,
  type Firing,
} from "../../../metrics/index.ts";
import type { RecordedEntry } from "../../../runtime/index.ts";
import type { Samples } from "../trace/samples.ts";
import type { GroupSeries } from "./group-series.ts";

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

  /** Processes new samples. The clients' series must already include them. */
  extend({ length, timesUs }: Samples, history: readonly RecordedEntry[]): void {
    for (; this.#rows < length; this.#rows++) {
      const timeUs = timesUs[this.#rows]!;
      this.#addCompletions(history, timeUs);
      for (const { series, responses } of this.#groups) {
        const total = (measure: string): number => series.at(measure, this.#rows) ?? 0;
        responses.addSample(timeUs, total("ok"), total("failed") + total("unknown"));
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

  #addCompletions(history: readonly RecordedEntry[], beforeUs: number): void {
    for (; (history[this.#entries]?.timeUs ?? Infinity) < beforeUs; this.#entries++) {
      const entry = history[this.#entries]!;
      if (entry.type === "invoke" || (entry.update?.position ?? "last") !== "last") continue;
      const succeeded = Number(isSuccess(entry));
      this.#responsesByNode.get(entry.node)?.addCompletions(entry.timeUs, succeeded, 1 - succeeded);
    }
  }
}
