/**
 * Types for the parts of simjs 2.0.3 (btelles/simjs-updated) that the models use. The package ships none.
 *
 * Each model declares its classes once and returns the function to measure. Declaring a class in every round would make
 * simjs's call sites megamorphic and slow it down by up to a third.
 */
export interface SimJs {
  readonly Sim: new () => {
    addEntity<E extends Entity>(kind: new (...args: never[]) => E): E;
    simulate(endTime: number, maxEvents: number): boolean;
    time(): number;
  };
  readonly Entity: new (...args: never[]) => Entity;
  readonly Random: new (seed: number) => {
    random(): number;
    exponential(rate: number): number;
    uniform(low: number, high: number): number;
  };
  /** Discipline 0 is FIFO. `servers` defaults to 1. */
  readonly Facility: new (name: string, discipline?: number, servers?: number) => Facility;
}

export interface Entity {
  time(): number;
  send(message: unknown, delay: number, to: unknown): void;
  setTimer(delay: number): Request;
  useFacility(facility: Facility, duration: number): Request;
}

export interface Facility {
  systemStats(): { readonly durationSeries: { average(): number; count(): number } };
}

export interface Request {
  done(callback: () => void): Request;
  cancel(): unknown;
}

/** Loads simjs, which exports itself only as `window.Sim`. */
export async function loadSimjs(): Promise<SimJs> {
  const globals = globalThis as unknown as { window?: { Sim?: SimJs } };
  globals.window = {};
  try {
    await import("simjs");
    return globals.window.Sim!;
  } finally {
    delete globals.window;
  }
}
