/** A slab: items are addressed by an index, which timers and calls refer to and which is reused after removal. Plain data. */
export interface Places<T> {
  /** Undefined where the place is free. */
  readonly at: (T | undefined)[];
  /** Free places, the one that was used last at the end. */
  readonly free: number[];
}

export function createPlaces<T>(): Places<T> {
  return { at: [], free: [] };
}

/** Gives the place. */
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

/** Returns the number of places in use. */
export function sizeOf({ at, free }: Places<unknown>): number {
  return at.length - free.length;
}
