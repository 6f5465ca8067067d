/**
 * A slab allocator. Items are addressed by integer handles, which timers and calls can refer to and which are reused
 * after removal. Plain data.
 */
export interface Slab<T> {
  /** Items by handle. Undefined for a free handle. */
  readonly items: (T | undefined)[];
  /** A stack of free handles. */
  readonly free: number[];
}

export function createSlab<T>(): Slab<T> {
  return { items: [], free: [] };
}

/** Inserts an item and returns its handle. */
export function slabInsert<T>(slab: Slab<T>, item: T): number {
  const handle = slab.free.pop() ?? slab.items.length;
  slab.items[handle] = item;
  return handle;
}

export function slabRemove<T>(slab: Slab<T>, handle: number): T {
  const item = slab.items[handle]!;
  slab.items[handle] = undefined;
  slab.free.push(handle);
  return item;
}

/** Returns the number of items. */
export function slabSize({ items, free }: Slab<unknown>): number {
  return items.length - free.length;
}
