import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { EventKind, isDrop } from "../../../src/runtime/index.ts";
import { NO_CAUSE, NO_NODE, Trace } from "../../../src/kernel/index.ts";
import { VectorClocks } from "../../../src/session/exports/export-run.ts";

const NODES = 4;

interface Happened {
  readonly kind: number;
  readonly node: number;
  /** Distance back to the event's cause, or 0 if it has none. */
  readonly back: number;
}

const happened = fc.record<Happened>({
  kind: fc.constantFrom(
    EventKind.start,
    EventKind.deliver,
    EventKind.timer,
    EventKind.fault,
    EventKind.dropLoss,
  ),
  node: fc.nat(NODES - 1),
  back: fc.nat(6),
});

function traceOf(list: readonly Happened[]): Trace {
  const trace = new Trace("summary");
  list.forEach(({ kind, node, back }, index) => {
    let cause = back === 0 || back > index ? NO_CAUSE : index - back;
    // A dropped message has no receiver, so it cannot cause an event.
    if (cause !== NO_CAUSE && isDrop(trace.kind(cause))) cause = NO_CAUSE;
    trace.append(index, kind, kind === EventKind.fault ? NO_NODE : node, 0, 0, cause, undefined);
  });
  return trace;
}

/** Returns the causal past of each record, including the record itself, by following causal and program-order edges. */
function pasts(trace: Trace): Set<number>[] {
  const all: Set<number>[] = [];
  for (let index = 0; index < trace.length; index++) {
    const past = new Set([index]);
    const cause = trace.cause(index);
    if (cause !== NO_CAUSE) for (const one of all[cause]!) past.add(one);
    for (let before = index - 1; before >= 0 && !isDrop(trace.kind(index)); before--) {
      if (trace.node(before) !== trace.node(index) || isDrop(trace.kind(before))) continue;
      for (const one of all[before]!) past.add(one);
      break;
    }
    all.push(past);
  }
  return all;
}

describe("vector clocks", () => {
  it("count each process's events in the causal past, matching a naive traversal", async () => {
    await fc.assert(
      fc.property(fc.array(happened, { maxLength: 60 }), (list) => {
        const trace = traceOf(list);
        const clocks = new VectorClocks(trace, NODES);
        for (const past of pasts(trace)) {
          const index = Math.max(...past);
          const clock = clocks.next();
          if (isDrop(trace.kind(index))) expect(clock).toBeUndefined();
          else expect([...clock!]).toEqual(countByProcess(trace, past));
        }
      }),
    );
  });
});

function countByProcess(trace: Trace, past: ReadonlySet<number>): number[] {
  const counts = Array.from({ length: NODES + 1 }, () => 0);
  for (const one of past) {
    if (isDrop(trace.kind(one))) continue;
    const node = trace.node(one);
    counts[node === NO_NODE ? NODES : node]!++;
  }
  return counts;
}
