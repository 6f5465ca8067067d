import { countLeading } from "../base/index.ts";

/** How fast an error budget is used: 1 uses it up exactly at the end of its period. */
export interface BurnAlert {
  readonly name: string;
  readonly burnRate: number;
  readonly longUs: number;
  /** The same must hold over this shorter time: the alert ends soon after the failures. */
  readonly shortUs: number;
}

const MINUTE_US = 60_000_000;

/** Alerts on several burn rates over several windows: Beyer et al., The Site Reliability Workbook (2018), chapter 5, table 5-8. */
export const BURN_ALERTS: readonly BurnAlert[] = [
  { name: "1h", burnRate: 14.4, longUs: 60 * MINUTE_US, shortUs: 5 * MINUTE_US },
  { name: "6h", burnRate: 6, longUs: 360 * MINUTE_US, shortUs: 30 * MINUTE_US },
  { name: "3d", burnRate: 1, longUs: 4_320 * MINUTE_US, shortUs: 360 * MINUTE_US },
];

/** Where clients name no objective. */
const USUAL_OBJECTIVE = 0.999;

/** The strictest objective of some clients, as the share of their operations that must be answered. */
export function strictestObjective(named: readonly (number | undefined)[]): number {
  return named.length === 0
    ? USUAL_OBJECTIVE
    : Math.max(...named.map((objective) => objective ?? USUAL_OBJECTIVE));
}

/** Requests answered and not answered from the run's beginning up to some times, in their order. */
export interface Answers {
  readonly timesUs: readonly number[];
  readonly good: readonly number[];
  readonly bad: readonly number[];
}

/** A time for which an alert is on; `toUs` is Infinity as long as it is. */
export interface Firing {
  readonly alert: BurnAlert;
  readonly fromUs: number;
  readonly toUs: number;
}

/** The alerts of an objective, 0.999 for 99.9%, in order of time. */
export function firingsOf(answers: Answers, objective: number): readonly Firing[] {
  const watch = new BurnWatch(answers, objective);
  watch.extend();
  return watch.firings;
}

/**
 * The alerts of an objective over answers that grow in place: each time costs a few searches. A run is shorter than the windows:
 * before it, there were as many requests a second as since its beginning, and all were answered.
 */
export class BurnWatch {
  /** In order of time. */
  readonly firings: Firing[] = [];
  readonly #answers: Answers;
  readonly #objective: number;
  /** Of alerts that are on, the place in `firings`. */
  readonly #on = new Map<BurnAlert, number>();
  #seen = 0;

  constructor(answers: Answers, objective: number) {
    this.#answers = answers;
    this.#objective = objective;
  }

  /** Takes in the times that are new. */
  extend(): void {
    for (; this.#seen < this.#answers.timesUs.length; this.#seen++)
      for (const alert of BURN_ALERTS) this.#look(alert, this.#seen);
  }

  #look(alert: BurnAlert, at: number): void {
    const timeUs = this.#answers.timesUs[at]!;
    const limit = alert.burnRate * (1 - this.#objective);
    const isOn = [alert.longUs, alert.shortUs].every(
      (spanUs) => failedShare(this.#answers, at, spanUs) >= limit,
    );
    const place = this.#on.get(alert);
    if (isOn && place === undefined) {
      this.#on.set(alert, this.firings.length);
      this.firings.push({ alert, fromUs: timeUs, toUs: Infinity });
    } else if (!isOn && place !== undefined) {
      this.#on.delete(alert);
      this.firings[place] = { ...this.firings[place]!, toUs: timeUs };
    }
  }
}

/** Of the requests in the `spanUs` before the time with the index `at`. */
function failedShare({ timesUs, good, bad }: Answers, at: number, spanUs: number): number {
  const timeUs = timesUs[at]!;
  const begin = timeUs <= spanUs ? -1 : countLeading(at, (index) => timesUs[index]! <= timeUs - spanUs) - 1;
  const [goodBefore, badBefore] = begin < 0 ? [0, 0] : [good[begin]!, bad[begin]!];
  const failed = bad[at]! - badBefore;
  const all = good[at]! - goodBefore + failed;
  const earlier = (Math.max(0, spanUs - timeUs) * (good[at]! + bad[at]!)) / timeUs;
  return all === 0 ? 0 : failed / (all + earlier);
}
