/**
 * The number of events at one virtual time that indicates a livelock. For scale, an all-to-all exchange among 1,000
 * nodes is a million events.
 */
const MAX_EVENTS_PER_INSTANT = 2_200_000;

const CHECK_INTERVAL_EVENTS = 65_536;

/** The checkpointed state of the livelock detector. */
export interface LivelockCheckpoint {
  readonly atUs: number;
  readonly eventsBefore: number;
}

/**
 * Detects a run whose virtual time has stopped advancing, such as a client that immediately sends its next request over
 * a zero-latency network, or nodes that respond to each other without delay. Such a run would never terminate, because
 * no event is later than its end time.
 */
export class LivelockDetector {
  /**
   * The event count at which the next check is due. It is the same whether the run advances in one call or step by
   * step.
   */
  nextCheckAt = CHECK_INTERVAL_EVENTS;
  /** The number of events at the current virtual time, as of the last check. */
  eventsAtCurrentTime = 0;
  #atUs = -1;
  #eventsBefore = 0;

  checkProgress(events: number, nowUs: number): void {
    this.nextCheckAt = events - (events % CHECK_INTERVAL_EVENTS) + CHECK_INTERVAL_EVENTS;
    if (nowUs !== this.#atUs) {
      this.#atUs = nowUs;
      this.#eventsBefore = events;
    }
    this.eventsAtCurrentTime = events - this.#eventsBefore;
    // A last resort. If virtual time stops advancing, the scenario runner normally ends the run much earlier (see
    // `findExceededLimit`).
    if (this.eventsAtCurrentTime >= MAX_EVENTS_PER_INSTANT)
      throw new Error(`virtual time is not advancing: ${this.eventsAtCurrentTime} events at ${nowUs} µs`);
  }

  checkpoint(): LivelockCheckpoint {
    return { atUs: this.#atUs, eventsBefore: this.#eventsBefore };
  }

  restore({ atUs, eventsBefore }: LivelockCheckpoint, events: number): void {
    this.#atUs = atUs;
    this.#eventsBefore = eventsBefore;
    this.nextCheckAt = events - (events % CHECK_INTERVAL_EVENTS) + CHECK_INTERVAL_EVENTS;
  }
}
