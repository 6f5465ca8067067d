import { createContext, useContext, type Context } from "react";
import { createStore, useStore, type StoreApi } from "zustand";

/**
 * A store for the main run whose hook can be redirected to another run's store through React context. This lets the
 * same component render both sides of a comparison. `getState`, `setState`, and `subscribe` always refer to the main
 * run.
 */
export interface SidedStore<T> extends StoreApi<T> {
  <U>(selector: (state: T) => U): U;
  /** Context that provides the store to descendant components. */
  readonly Side: Context<StoreApi<T>>;
}

export function createSided<T>(initial: T): SidedStore<T> {
  const mainStore = createStore<T>(() => initial);
  const Side = createContext<StoreApi<T>>(mainStore);
  const useSide = <U>(selector: (state: T) => U): U => useStore(useContext(Side), selector);
  return Object.assign(useSide, mainStore, { Side });
}
