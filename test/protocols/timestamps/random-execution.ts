import * as fc from "fast-check";

/** An event of an execution. Events are listed in an order consistent with causality. */
export interface ExecutionEvent {
  readonly node: number;
  /** Index of the send event that this event receives. Undefined for a local event or a send. */
  readonly receives?: number;
}

export interface Execution {
  readonly nodes: number;
  readonly events: readonly ExecutionEvent[];
}

/**
 * Arbitrary executions. Each event is either local, and its timestamp may be sent, or receives the timestamp of any
 * earlier event.
 */
export const executions: fc.Arbitrary<Execution> = fc
  .record({
    nodes: fc.integer({ min: 1, max: 5 }),
    drawn: fc.array(fc.record({ node: fc.nat(), receives: fc.option(fc.nat(), { nil: undefined }) }), {
      maxLength: 40,
    }),
  })
  .map(({ nodes, drawn }) => ({
    nodes,
    events: drawn.map(({ node, receives }, index): ExecutionEvent => {
      const own = { node: node % nodes };
      return receives === undefined || index === 0 ? own : { ...own, receives: receives % index };
    }),
  }));

/**
 * Computes happens-before from its definition (Lamport 1978). Element [a][b] is true if event a happened before event
 * b.
 */
export function happensBefore({ events }: Execution): boolean[][] {
  const before = events.map(() => events.map(() => false));
  events.forEach(({ node, receives }, later) => {
    for (let earlier = 0; earlier < later; earlier++) {
      if (events[earlier]!.node !== node && earlier !== receives) continue;
      before[earlier]![later] = true;
      for (let first = 0; first < earlier; first++)
        if (before[first]![earlier]!) before[first]![later] = true;
    }
  });
  return before;
}

/** Returns the timestamp of each event, given the clock's rules for a local event and a receive event. */
export function stampsOf<C>(
  { nodes, events }: Execution,
  start: C,
  tick: (clock: C, event: number) => C,
  receive: (clock: C, message: C, event: number) => C,
): C[] {
  const clocks = Array.from({ length: nodes }, () => start);
  const stamps: C[] = [];
  events.forEach(({ node, receives }, event) => {
    const clock = clocks[node]!;
    clocks[node] = receives === undefined ? tick(clock, event) : receive(clock, stamps[receives]!, event);
    stamps.push(clocks[node]);
  });
  return stamps;
}

/** Calls `visit` for every pair of events in which `a` happened before `b`. */
export function forEachOrderedPair(execution: Execution, visit: (a: number, b: number) => void): void {
  happensBefore(execution).forEach((row, a) => {
    row.forEach((isBefore, b) => {
      if (isBefore) visit(a, b);
    });
  });
}
