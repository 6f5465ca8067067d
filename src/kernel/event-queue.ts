import { assert } from "../base/index.ts";

/** A copy of the pending events, for a checkpoint. */
export interface QueueSnapshot {
  readonly count: number;
  readonly nextSequence: number;
  readonly nowUs: number;
  readonly time: Float64Array;
  readonly sequence: Float64Array;
  readonly scheduledAtUs: Float64Array;
  readonly words: Int32Array;
  readonly payload: readonly unknown[];
}

/** An event's data other than its time: small integers that the cluster interprets, and a payload. */
export interface EventFields {
  kind: number;
  node: number;
  peer: number;
  tag: number;
  extra: number;
  cause: number;
  payload: unknown;
}

const IN_RUN = 255;
const FREE = 254;
const NONE = -1;
/**
 * Size limits for `#run`, the sorted array that holds the earliest events.
 *
 * - RUN_LIMIT: when `#run` reaches this length, its events move back into the radix heap's buckets.
 * - DRAIN_LIMIT: a bucket with at most this many events is moved into `#run` whole instead of being split.
 */
const RUN_LIMIT = 48;
const DRAIN_LIMIT = 24;
/** Times have 53 bits, split into 14 levels of 4 bits. Levels 8 and above are in the high 32-bit word. */
const DIGIT_BITS = 4;
const DIGIT_MASK = 15;
const LEVELS = 14;
const LOW_LEVELS = 8;
const TWO_32 = 4294967296;
const MAX_INT32 = 2147483647;
const WORDS = 6;
const STALE_SLOT = "cannot cancel or reschedule a slot that has no pending event";

/**
 * The queue of pending events, ordered by (time, sequence number). An event must not be scheduled before the last
 * popped event.
 *
 * It is a monotone radix heap, which resembles a hierarchical timing wheel. Events are kept unsorted in buckets that
 * cover wider time ranges the farther they are from a base time, called the floor. With a floor of 0x1200:
 *
 * - An event at 0x1234 is in the bucket for 0x1230 to 0x123f (level 1, digit 3).
 * - An event at 0x1534 is in the bucket for 0x1500 to 0x15ff (level 2, digit 5).
 *
 * When a bucket's turn comes, its events move into a short sorted array (`#run`), or into narrower buckets if there are
 * too many. An event thus moves at most once per hexadecimal digit of its time.
 *
 * Each event occupies one index, its "slot", in a set of parallel typed arrays. This avoids allocating an object per
 * event. A canceled event is removed immediately, so timers that are reset on every heartbeat do not accumulate.
 *
 * After `pop`, read the slot's fields from the public arrays and then call `release`.
 */
export class EventQueue {
  time: Float64Array;
  sequence: Float64Array;
  /**
   * The time at which each event was scheduled, in microseconds. A caller that reschedules an event may restore the
   * original value.
   */
  scheduledAtUs: Float64Array;
  kind: Uint8Array;
  node: Uint16Array;
  peer: Uint16Array;
  tag: Uint16Array;
  extra: Int32Array;
  cause: Uint32Array;
  payload: unknown[] = [];

  /** Number of pending events. */
  count = 0;
  /** Time of the last popped event, in microseconds. */
  nowUs = 0;
  /** The sequence number of the next event. It increases by one with each call to `schedule`. */
  nextSequence = 0;

  #bucketOf: Uint8Array;
  #next: Int32Array;
  #previous: Int32Array;
  #capacity: number;
  #free = NONE;
  /** Index of the first slot that has never been used. */
  #firstUnusedSlot = 0;

  #heads = new Int32Array(LEVELS << DIGIT_BITS).fill(NONE);
  #sizes = new Int32Array(LEVELS << DIGIT_BITS);
  /**
   * The radix heap has one level per hexadecimal digit of an event's time, and 16 buckets per level. Bit n of this mask
   * is set if any bucket at level n holds an event.
   */
  #levelMask = 0;
  /**
   * One 16-bit mask per level of the radix heap, that is, per hexadecimal digit of an event's time. Bit n is set if
   * that level's bucket for the digit value n holds an event.
   */
  #digitMasks = new Int32Array(LEVELS);
  #floorHigh = 0;
  #floorLow = 0;

  #run = new Int32Array(256);
  #runHead = 0;
  #runTail = 0;
  /** Events before this time go into the sorted array `#run`. Later events go into buckets. */
  #runEndUs = 1;

  constructor(capacity = 256, firstSequence = 0) {
    this.#capacity = capacity;
    this.nextSequence = firstSequence;
    this.time = new Float64Array(capacity);
    this.sequence = new Float64Array(capacity);
    this.scheduledAtUs = new Float64Array(capacity);
    this.kind = new Uint8Array(capacity);
    this.node = new Uint16Array(capacity);
    this.peer = new Uint16Array(capacity);
    this.tag = new Uint16Array(capacity);
    this.extra = new Int32Array(capacity);
    this.cause = new Uint32Array(capacity);
    this.#bucketOf = new Uint8Array(capacity).fill(FREE);
    this.#next = new Int32Array(capacity);
    this.#previous = new Int32Array(capacity);
  }

  /** Number of allocated slots. The queue grows as needed. */
  get capacity(): number {
    return this.#capacity;
  }

  /** Removes all events and resets the time to 0, so that the queue can be reused. */
  clear(firstSequence: number): void {
    this.count = this.nowUs = 0;
    this.payload.fill(undefined, 0, this.#firstUnusedSlot);
    this.nextSequence = firstSequence;
    this.#bucketOf.fill(FREE, 0, this.#firstUnusedSlot);
    this.#free = NONE;
    this.#firstUnusedSlot = 0;
    this.#heads.fill(NONE);
    this.#sizes.fill(0);
    this.#levelMask = 0;
    this.#digitMasks.fill(0);
    this.#setFloor(0);
    this.#runHead = this.#runTail = 0;
    this.#runEndUs = 1;
  }

  /**
   * Schedules an event after all others with the same time, and returns its slot. `timeUs` must be an integer no
   * earlier than `nowUs`. The slot is a valid handle for `cancel` until the event is popped.
   */
  schedule(
    timeUs: number,
    kind: number,
    node: number,
    peer: number,
    tag: number,
    extra: number,
    cause: number,
    payload: unknown,
  ): number {
    const slot = this.#allocateSlot();
    this.time[slot] = timeUs;
    this.sequence[slot] = this.nextSequence++;
    this.scheduledAtUs[slot] = this.nowUs;
    this.kind[slot] = kind;
    this.node[slot] = node;
    this.peer[slot] = peer;
    this.tag[slot] = tag;
    this.extra[slot] = extra;
    this.cause[slot] = cause;
    this.payload[slot] = payload;
    this.#insert(slot, timeUs);
    return slot;
  }

  /** Like `schedule`, but with an explicit sequence number, for events whose tie-breaking order is predetermined. */
  scheduleRanked(timeUs: number, sequence: number, fields: EventFields): number {
    const slot = this.#allocateSlot();
    this.time[slot] = timeUs;
    this.sequence[slot] = sequence;
    this.scheduledAtUs[slot] = this.nowUs;
    this.kind[slot] = fields.kind;
    this.node[slot] = fields.node;
    this.peer[slot] = fields.peer;
    this.tag[slot] = fields.tag;
    this.extra[slot] = fields.extra;
    this.cause[slot] = fields.cause;
    this.payload[slot] = fields.payload;
    this.#insert(slot, timeUs);
    return slot;
  }

  /**
   * Removes the earliest event and returns its slot. Returns -1 if the queue is empty or the event is later than
   * `untilUs`.
   */
  pop(untilUs: number): number {
    if (this.#runHead === this.#runTail && !this.#refill()) return NONE;
    const slot = this.#run[this.#runHead]!;
    const timeUs = this.time[slot]!;
    if (timeUs > untilUs) return NONE;
    this.#runHead++;
    // Convert the time to an integer if it fits. V8 keeps a Float64Array value as a double, which would cost a heap
    // allocation in every object that stores the time.
    this.nowUs = timeUs <= MAX_INT32 ? timeUs | 0 : timeUs;
    this.count--;
    return slot;
  }

  /** Frees a popped slot for reuse. */
  release(slot: number): void {
    this.payload[slot] = undefined;
    this.#bucketOf[slot] = FREE;
    this.#next[slot] = this.#free;
    this.#free = slot;
  }

  /** Cancels a pending event. The caller must ensure that `slot` still holds it. */
  cancel(slot: number): void {
    this.#remove(slot);
    this.release(slot);
  }

  /** Moves a pending event to another time, no earlier than `nowUs`. Its slot and sequence number are unchanged. */
  postpone(slot: number, timeUs: number): void {
    this.#remove(slot);
    this.time[slot] = timeUs;
    this.#insert(slot, timeUs);
  }

  /** Returns the time of the earliest event in microseconds, or Infinity if the queue is empty. */
  earliestUs(): number {
    if (this.#runHead === this.#runTail && !this.#refill()) return Infinity;
    return this.time[this.#run[this.#runHead]!]!;
  }

  /** Returns the slot of a node's first event that is due at `nowUs`, if any. It visits only the events due then. */
  firstDueNow(node: number): number | undefined {
    // The events due at `nowUs` are at the front of `#run`.
    for (let index = this.#runHead; index < this.#runTail; index++) {
      const slot = this.#run[index]!;
      if (this.time[slot] !== this.nowUs) break;
      if (this.node[slot] === node) return slot;
    }
    return undefined;
  }

  /** Visits every pending slot in unspecified order. The visitor must not modify the queue. */
  forEachPending(visit: (slot: number) => void): void {
    for (let index = this.#runHead; index < this.#runTail; index++) visit(this.#run[index]!);
    for (const head of this.#heads) {
      for (let slot = head; slot !== NONE; slot = this.#next[slot]!) visit(slot);
    }
  }

  /** Returns the pending slots that satisfy `predicate`, in pop order. */
  pendingSlots(predicate: (slot: number) => boolean = () => true): number[] {
    const slots: number[] = [];
    this.forEachPending((slot) => {
      if (predicate(slot)) slots.push(slot);
    });
    return slots.sort((a, b) => this.time[a]! - this.time[b]! || this.sequence[a]! - this.sequence[b]!);
  }

  /** Copies the pending events in O(count). Payloads are immutable and are not copied. */
  snapshot(): QueueSnapshot {
    // No sort is needed. The events due at `nowUs` are in the sorted array `#run`, so `forEachPending` already visits
    // them first and in order.
    const slots: number[] = [];
    this.forEachPending((slot) => slots.push(slot));
    const words = new Int32Array(slots.length * WORDS);
    slots.forEach((slot, index) => {
      words[index * WORDS] = this.kind[slot]!;
      words[index * WORDS + 1] = this.node[slot]!;
      words[index * WORDS + 2] = this.peer[slot]!;
      words[index * WORDS + 3] = this.tag[slot]!;
      words[index * WORDS + 4] = this.extra[slot]!;
      words[index * WORDS + 5] = this.cause[slot]!;
    });
    return {
      count: slots.length,
      nextSequence: this.nextSequence,
      nowUs: this.nowUs,
      time: Float64Array.from(slots, (slot) => this.time[slot]!),
      sequence: Float64Array.from(slots, (slot) => this.sequence[slot]!),
      scheduledAtUs: Float64Array.from(slots, (slot) => this.scheduledAtUs[slot]!),
      words,
      payload: slots.map((slot) => this.payload[slot]),
    };
  }

  /** Creates a queue from a snapshot. */
  static restore(snapshot: QueueSnapshot): EventQueue {
    const queue = new EventQueue(Math.max(256, snapshot.count), snapshot.nextSequence);
    queue.#setFloor(snapshot.nowUs);
    queue.#runEndUs = snapshot.nowUs + 1;
    queue.nowUs = snapshot.nowUs;
    const { words } = snapshot;
    for (let index = 0; index < snapshot.count; index++) {
      const slot = queue.scheduleRanked(snapshot.time[index]!, snapshot.sequence[index]!, {
        kind: words[index * WORDS]!,
        node: words[index * WORDS + 1]!,
        peer: words[index * WORDS + 2]!,
        tag: words[index * WORDS + 3]!,
        extra: words[index * WORDS + 4]!,
        cause: words[index * WORDS + 5]! >>> 0,
        payload: snapshot.payload[index],
      });
      queue.scheduledAtUs[slot] = snapshot.scheduledAtUs[index]!;
    }
    return queue;
  }

  #remove(slot: number): void {
    const bucket = this.#bucketOf[slot]!;
    assert(bucket !== FREE, STALE_SLOT);
    this.count--;
    if (bucket === IN_RUN) this.#removeFromRun(slot);
    else this.#unlink(slot, bucket);
  }

  #insert(slot: number, timeUs: number): void {
    this.count++;
    if (timeUs < this.#runEndUs) {
      this.#insertIntoRun(slot, timeUs);
    } else {
      this.#link(slot, this.#bucketFor(timeUs));
    }
  }

  #insertIntoRun(slot: number, timeUs: number): void {
    if (this.#runTail - this.#runHead >= RUN_LIMIT && this.#spill()) {
      this.count--;
      this.#insert(slot, timeUs);
      return;
    }
    if (this.#runTail === this.#run.length) this.#compactRun();
    const run = this.#run;
    const sequence = this.sequence[slot]!;
    let at = this.#runTail++;
    for (; at > this.#runHead; at--) {
      const before = run[at - 1]!;
      const beforeUs = this.time[before]!;
      if (beforeUs < timeUs || (beforeUs === timeUs && this.sequence[before]! < sequence)) break;
      run[at] = before;
    }
    run[at] = slot;
    this.#bucketOf[slot] = IN_RUN;
  }

  /**
   * Removes a slot from the sorted array `#run`. Searches from the end, because most canceled events are timers far in
   * the future.
   */
  #removeFromRun(slot: number): void {
    const run = this.#run;
    const last = --this.#runTail;
    let after = run[last]!;
    for (let index = last; after !== slot;) {
      assert(index > this.#runHead, STALE_SLOT);
      const moved = run[--index]!;
      run[index] = after;
      after = moved;
    }
  }

  /**
   * Shortens the sorted array `#run`, to keep insertion fast, by moving all events later than `nowUs` back into the
   * radix heap's buckets. Returns whether any event was moved.
   *
   * This sets the heap's base time (the floor) to `nowUs`. The floor must never move backward, so nothing is moved if
   * it is already later. That can happen after `earliestUs`, which advances the floor toward the next event without
   * advancing `nowUs`.
   */
  #spill(): boolean {
    const lastUs = this.time[this.#run[this.#runTail - 1]!]!;
    const nowUs = this.nowUs;
    if (lastUs <= nowUs || nowUs < this.#floorHigh * TWO_32 + this.#floorLow) return false;
    const slots = this.#run.slice(this.#runHead, this.#runTail);
    this.#runHead = this.#runTail = 0;
    this.#setFloor(nowUs);
    this.#runEndUs = nowUs + 1;
    for (const slot of slots) {
      if (this.time[slot]! <= nowUs) this.#run[this.#runTail++] = slot;
      else this.#link(slot, this.#bucketFor(this.time[slot]!));
    }
    return true;
  }

  #compactRun(): void {
    const length = this.#runTail - this.#runHead;
    const run = length * 2 > this.#run.length ? new Int32Array(this.#run.length * 2) : this.#run;
    run.set(this.#run.subarray(this.#runHead, this.#runTail), 0);
    this.#run = run;
    this.#runHead = 0;
    this.#runTail = length;
  }

  /** Refills the empty `#run` array from the lowest non-empty bucket. Returns false if the queue is empty. */
  #refill(): boolean {
    this.#runHead = this.#runTail = 0;
    while (this.#levelMask !== 0) {
      const level = lowestBit(this.#levelMask);
      const digit = lowestBit(this.#digitMasks[level]!);
      const bucket = (level << DIGIT_BITS) | digit;
      const size = this.#sizes[bucket]!;
      const first = this.#heads[bucket]!;
      this.#clearBucket(bucket);
      this.#raiseFloor(level, digit);
      if (size <= DRAIN_LIMIT || level === 0) {
        this.#drain(first, size);
        return true;
      }
      this.#split(first);
    }
    return false;
  }

  /**
   * Moves the linked list of a just-emptied bucket into the `#run` array in sorted order. A level 0 bucket can be
   * large, but its events all have the same time.
   */
  #drain(first: number, size: number): void {
    if (size > this.#run.length) this.#run = new Int32Array(size * 2);
    const run = this.#run;
    // Above `DRAIN_LIMIT` events, skip the insertion sort, which would be slow, and sort after the loop instead.
    // `#refill` passes that many events only if they all have the same time, so sorting by sequence number is enough.
    const sortedFrom = size <= DRAIN_LIMIT ? 0 : Infinity;
    let tail = 0;
    for (let slot = first; slot !== NONE; slot = this.#next[slot]!) {
      const timeUs = this.time[slot]!;
      const sequence = this.sequence[slot]!;
      let at = tail++;
      for (; at > sortedFrom; at--) {
        const before = run[at - 1]!;
        const beforeUs = this.time[before]!;
        if (beforeUs < timeUs || (beforeUs === timeUs && this.sequence[before]! < sequence)) break;
        run[at] = before;
      }
      run[at] = slot;
      this.#bucketOf[slot] = IN_RUN;
    }
    this.#runTail = tail;
    if (size > DRAIN_LIMIT) run.subarray(0, tail).sort((a, b) => this.sequence[a]! - this.sequence[b]!);
  }

  /**
   * Moves the events of an oversized bucket into buckets that cover narrower time ranges. `first` is the head of their
   * linked list. Buckets are chosen relative to a base time, so first call `#raiseFloor` to set that time to the start
   * of the oversized bucket's range.
   */
  #split(first: number): void {
    for (let slot = first; slot !== NONE;) {
      const next = this.#next[slot]!;
      this.#link(slot, this.#bucketFor(this.time[slot]!));
      slot = next;
    }
  }

  /**
   * Advances the radix heap to the time range of the bucket that is being emptied, identified by `level` and `digit`:
   *
   * - The floor, the base time from which buckets are computed, becomes the start of the range, such as 0x1200.
   * - `#runEndUs` becomes the end of the range, such as 0x1300. New events before that time bypass the buckets and go
   *   into the sorted array of earliest events (`#run`).
   */
  #raiseFloor(level: number, digit: number): void {
    if (level < LOW_LEVELS) {
      const shift = level * DIGIT_BITS;
      const above = level === LOW_LEVELS - 1 ? 0 : this.#floorLow >>> (shift + DIGIT_BITS);
      this.#floorLow = (((above << DIGIT_BITS) | digit) << shift) >>> 0;
      this.#runEndUs = this.#floorHigh * TWO_32 + this.#floorLow + (1 << shift);
    } else {
      const shift = (level - LOW_LEVELS) * DIGIT_BITS;
      this.#floorHigh = (((this.#floorHigh >>> (shift + DIGIT_BITS)) << DIGIT_BITS) | digit) << shift;
      this.#floorLow = 0;
      this.#runEndUs = (this.#floorHigh + (1 << shift)) * TWO_32;
    }
  }

  #setFloor(timeUs: number): void {
    this.#floorHigh = Math.floor(timeUs / TWO_32);
    this.#floorLow = timeUs >>> 0;
  }

  #bucketFor(timeUs: number): number {
    const low = timeUs >>> 0;
    if (timeUs >= TWO_32 || this.#floorHigh !== 0) {
      const high = Math.floor(timeUs / TWO_32);
      if (high !== this.#floorHigh) return (LOW_LEVELS << DIGIT_BITS) + bucketIn(high, this.#floorHigh);
    }
    return bucketIn(low, this.#floorLow);
  }

  #link(slot: number, bucket: number): void {
    const head = this.#heads[bucket]!;
    this.#next[slot] = head;
    this.#previous[slot] = NONE;
    if (head !== NONE) this.#previous[head] = slot;
    this.#heads[bucket] = slot;
    this.#bucketOf[slot] = bucket;
    if (this.#sizes[bucket]!++ === 0) {
      const level = bucket >> DIGIT_BITS;
      this.#digitMasks[level]! |= 1 << (bucket & DIGIT_MASK);
      this.#levelMask |= 1 << level;
    }
  }

  #unlink(slot: number, bucket: number): void {
    const next = this.#next[slot]!;
    const previous = this.#previous[slot]!;
    if (next !== NONE) this.#previous[next] = previous;
    if (previous !== NONE) this.#next[previous] = next;
    else this.#heads[bucket] = next;
    if (--this.#sizes[bucket]! === 0) this.#clearBucket(bucket);
  }

  #clearBucket(bucket: number): void {
    const level = bucket >> DIGIT_BITS;
    this.#heads[bucket] = NONE;
    this.#sizes[bucket] = 0;
    this.#digitMasks[level]! &= ~(1 << (bucket & DIGIT_MASK));
    if (this.#digitMasks[level] === 0) this.#levelMask &= ~(1 << level);
  }

  #allocateSlot(): number {
    const slot = this.#free;
    if (slot !== NONE) {
      this.#free = this.#next[slot]!;
      return slot;
    }
    if (this.#firstUnusedSlot === this.#capacity) this.#grow();
    return this.#firstUnusedSlot++;
  }

  #grow(): void {
    const from = this.#capacity;
    const to = from * 2;
    this.time = copyInto(this.time, new Float64Array(to));
    this.sequence = copyInto(this.sequence, new Float64Array(to));
    this.scheduledAtUs = copyInto(this.scheduledAtUs, new Float64Array(to));
    this.kind = copyInto(this.kind, new Uint8Array(to));
    this.node = copyInto(this.node, new Uint16Array(to));
    this.peer = copyInto(this.peer, new Uint16Array(to));
    this.tag = copyInto(this.tag, new Uint16Array(to));
    this.extra = copyInto(this.extra, new Int32Array(to));
    this.cause = copyInto(this.cause, new Uint32Array(to));
    this.#bucketOf = copyInto(this.#bucketOf, new Uint8Array(to).fill(FREE));
    this.#next = copyInto(this.#next, new Int32Array(to));
    this.#previous = copyInto(this.#previous, new Int32Array(to));
    this.#capacity = to;
  }
}

/**
 * Returns the index of an event's bucket, `16 * level + digit`. `word` is the event's time, and `floor` is the queue's
 * base time, a lower bound on the times in all buckets. Both are 32-bit halves: the caller passes the high halves if
 * those differ, and otherwise the low halves.
 *
 * `level` is the highest hexadecimal position at which the two differ, and `digit` is the digit of `word` there. For
 * example, 0x1534 with a floor of 0x1200 has level 2 and digit 5.
 */
function bucketIn(word: number, floor: number): number {
  const level = (31 - Math.clz32((word ^ floor) | 1)) >> 2;
  return (level << DIGIT_BITS) | ((word >>> (level << 2)) & DIGIT_MASK);
}

function lowestBit(mask: number): number {
  return 31 - Math.clz32(mask & -mask);
}

function copyInto<T extends Float64Array | Int32Array | Uint32Array | Uint16Array | Uint8Array>(
  from: T,
  to: T,
): T {
  to.set(from);
  return to;
}
