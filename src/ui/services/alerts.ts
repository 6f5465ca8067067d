import {
  BurnWatch,
  priorRateOf,
  type Answers,
  type ClientLoadPlan,
  type Firing,
} from "../../metrics/index.ts";
import type { Samples } from "../run/samples.ts";
import type { GroupSeries } from "./group-series.ts";

/** `alert: 14.4× over 1 h` */
export function alertText({ alert }: Firing): string {
  return `alert: ${alert.burnRate}× over ${alert.name.replace(/\D/, " $&")}`;
}

/** The alerts on the error budget of each client group, as the samples come in. */
export class Alerts {
  /** In order of time. An alert is on while it is on for any group. */
  firings: readonly Firing[] = [];
  readonly #groups: readonly {
    series: GroupSeries;
    answers: Record<keyof Answers, number[]>;
    watch: BurnWatch;
  }[];
  /** Infinity if there has been no fault. */
  readonly firstFaultUs: number;

  constructor(
    clients: readonly { series: GroupSeries; objective: number; loads: readonly ClientLoadPlan[] }[],
    firstFaultUs: number,
  ) {
    this.firstFaultUs = firstFaultUs;
    const all = clients.flatMap(({ loads }) => loads);
    this.#groups = clients.map(({ series, objective, loads }) => {
      const answers = { timesUs: [], good: [], bad: [] };
      return {
        series,
        answers,
        watch: new BurnWatch(answers, objective, priorRateOf(loads, all, firstFaultUs)),
      };
    });
  }

  /** To be called when the clients' series have the samples. */
  extend({ length, timesUs }: Samples): void {
    for (const { series, answers, watch } of this.#groups) {
      for (let row = answers.timesUs.length; row < length; row++) {
        answers.timesUs.push(timesUs[row]!);
        answers.good.push(series.at("ok", row) ?? 0);
        answers.bad.push((series.at("failed", row) ?? 0) + (series.at("unknown", row) ?? 0));
      }
      watch.extend();
    }
    const merged: Firing[] = [];
    for (const firing of this.#groups
      .flatMap(({ watch }) => watch.firings)
      .sort((a, b) => a.fromUs - b.fromUs)) {
      const index = merged.findLastIndex(({ alert }) => alert === firing.alert);
      const last = merged[index];
      if (last === undefined || last.toUs < firing.fromUs) merged.push(firing);
      else merged[index] = { ...last, toUs: Math.max(last.toUs, firing.toUs) };
    }
    this.firings = merged;
  }
}
