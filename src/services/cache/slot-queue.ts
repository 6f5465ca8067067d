import { NEWER, NONE, OLDER, WIDTH, type CacheKey, type Slots } from "./slots.ts";

/** A doubly linked list of slots, from oldest to newest. */
export interface SlotQueue {
  oldest: number;
  newest: number;
  size: number;
}

export function createQueue(): SlotQueue {
  return { oldest: NONE, newest: NONE, size: 0 };
}

/** Inserts a slot after `older`, or as the oldest if `older` is `NONE`. By default, inserts it as the newest. */
export function addToQueue(
  queue: SlotQueue,
  { records }: Slots<CacheKey>,
  slot: number,
  older = queue.newest,
): void {
  const newer = older === NONE ? queue.oldest : records[older * WIDTH + NEWER]!;
  records[slot * WIDTH + OLDER] = older;
  records[slot * WIDTH + NEWER] = newer;
  if (older === NONE) queue.oldest = slot;
  else records[older * WIDTH + NEWER] = slot;
  if (newer === NONE) queue.newest = slot;
  else records[newer * WIDTH + OLDER] = slot;
  queue.size++;
}

export function removeFromQueue(queue: SlotQueue, { records }: Slots<CacheKey>, slot: number): void {
  const older = records[slot * WIDTH + OLDER]!;
  const newer = records[slot * WIDTH + NEWER]!;
  if (older === NONE) queue.oldest = newer;
  else records[older * WIDTH + NEWER] = newer;
  if (newer === NONE) queue.newest = older;
  else records[newer * WIDTH + OLDER] = older;
  queue.size--;
}

export function olderSlot({ records }: Slots<CacheKey>, slot: number): number {
  return records[slot * WIDTH + OLDER]!;
}

export function newerSlot({ records }: Slots<CacheKey>, slot: number): number {
  return records[slot * WIDTH + NEWER]!;
}

/** Moves a slot to the newest end of its queue. */
export function moveToNewest(queue: SlotQueue, { records }: Slots<CacheKey>, slot: number): void {
  const { newest } = queue;
  if (slot === newest) return;
  const older = records[slot * WIDTH + OLDER]!;
  const newer = records[slot * WIDTH + NEWER]!;
  if (older === NONE) queue.oldest = newer;
  else records[older * WIDTH + NEWER] = newer;
  records[newer * WIDTH + OLDER] = older;
  records[slot * WIDTH + OLDER] = newest;
  records[slot * WIDTH + NEWER] = NONE;
  records[newest * WIDTH + NEWER] = slot;
  queue.newest = slot;
}
