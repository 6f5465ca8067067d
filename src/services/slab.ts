/**
 * A slab allocator. Items are addressed by integer handles, which timers and calls can refer to and which are reused
 * after removal. Plain data.
 */
export interface Places<T> {
  /** Items by handle. Undefined for a free handle. */
  readonly at: (T | undefined)[];
  /** A stack of free handles. */
  readonly free: number[];
}

export function createPlaces<T>(): Places<T> {
  return { at: [], free: [] };
}

/** Inserts an item and returns its handle. */
export function putIn<T>(places: Places<T>, thing: T): number {
  const place = places.free.pop() ?? places.at.length;
  places.at[place] = thing;
  return place;
}

export function takeOut<T>(places: Places<T>, place: number): T {
  const thing = places.at[place]!;
  places.at[place] = undefined;
  places.free.push(place);
  return thing;
}

/** Returns the number of items. */
export function sizeOf({ at, free }: Places<unknown>): number {
  return at.length - free.length;
}
