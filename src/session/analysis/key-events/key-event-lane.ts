import { countLeading } from "../../../base/index.ts";
import { copyIntoLarger } from "../trace/columns.ts";

/**
 * The key events of one kind, ordered by trace record. Uses typed arrays because a run with a million events has
 * hundreds of thousands of key events. Depending on the kind, `value` is a text ID, a committed log index or an
 * operation index.
 */
export class KeyEventLane {
  length = 0;
  event = new Uint32Array(16);
  timeUs = new Float64Array(16);
  node = new Uint16Array(16);
  value = new Uint32Array(16);

  add(event: number, timeUs: number, node: number, value: number): void {
    this.#reserve(this.length + 1);
    let at = this.length++;
    // Entries normally arrive in order, but a violation may be reported slightly late.
    for (; at > 0 && this.event[at - 1]! > event; at--) this.#move(at - 1, at);
    this.event[at] = event;
    this.timeUs[at] = timeUs;
    this.node[at] = node;
    this.value[at] = value;
  }

  /** Counts the key events before record `event`. */
  before(event: number): number {
    return rank(this.event, this.length, event, false);
  }

  /** Counts the key events at or before `us`. */
  until(us: number): number {
    return rank(this.timeUs, this.length, us, true);
  }

  #move(from: number, to: number): void {
    this.event[to] = this.event[from]!;
    this.timeUs[to] = this.timeUs[from]!;
    this.node[to] = this.node[from]!;
    this.value[to] = this.value[from]!;
  }

  #reserve(length: number): void {
    if (length <= this.event.length) return;
    const capacity = this.event.length * 2;
    this.event = copyIntoLarger(this.event, new Uint32Array(capacity));
    this.timeUs = copyIntoLarger(this.timeUs, new Float64Array(capacity));
    this.node = copyIntoLarger(this.node, new Uint16Array(capacity));
    this.value = copyIntoLarger(this.value, new Uint32Array(capacity));
  }
}

/**
 * Counts how many of the first `length` sorted values are less than `bound`, or also equal to it if `orEqual` is set.
 */
function rank(values: ArrayLike<number>, length: number, bound: number, orEqual: boolean): number {
  return countLeading(length, (at) => (orEqual ? values[at]! <= bound : values[at]! < bound));
}
