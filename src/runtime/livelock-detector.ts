/** Events at one instant beyond which time will not move again. A thousand nodes that all write to each other make a million. */
const MOST_AT_ONCE = 2_200_000;

const LOOK_EVERY = 65_536;

/** What has been seen of the present instant. */
export interface SavedStandstill {
  readonly atUs: number;
  readonly eventsBefore: number;
}

/**
 * Notices a run whose virtual time has stopped: a client that asks again at once, over a network without latency, or nodes that
 * answer each other without any delay. It would go on for ever, since no event is later than the end.
 */
export class Standstill {
  /** Number of events at which to look again; the same however the run is advanced. */
  nextLook = LOOK_EVERY;
  /** The number of events at the current virtual time, as of the last check. */
  atOnce = 0;
  #atUs = -1;
  #eventsBefore = 0;

  look(events: number, nowUs: number): void {
    this.nextLook = events - (events % LOOK_EVERY) + LOOK_EVERY;
    if (nowUs !== this.#atUs) {
      this.#atUs = nowUs;
      this.#eventsBefore = events;
    }
    this.atOnce = events - this.#eventsBefore;
    // Whoever runs scenarios ends them long before: see `findExceeded`.
    if (this.atOnce >= MOST_AT_ONCE)
      throw new Error(`virtual time stands still: ${this.atOnce} events at ${nowUs} µs`);
  }

  checkpoint(): SavedStandstill {
    return { atUs: this.#atUs, eventsBefore: this.#eventsBefore };
  }

  restore({ atUs, eventsBefore }: SavedStandstill, events: number): void {
    this.#atUs = atUs;
    this.#eventsBefore = eventsBefore;
    this.nextLook = events - (events % LOOK_EVERY) + LOOK_EVERY;
  }
}
