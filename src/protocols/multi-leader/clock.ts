import type { Context } from "../../runtime/index.ts";
import type { Stamp } from "../crdt/lww-register.ts";
import { receiveHybrid, tickHybrid, type HybridStamp } from "../timestamps/hybrid.ts";
import { receiveLamport, tickLamport } from "../timestamps/lamport.ts";

/** Clocks that stamp writes: the node's physical clock, Lamport's, or a hybrid logical clock. */
export const CLOCKS = ["physical", "lamport", "hybrid"] as const;

export type ClockKind = (typeof CLOCKS)[number];

/** The clock at a write. A physical clock that has not moved since the last one counts in `c`. */
export function tick(kind: ClockKind, clock: HybridStamp, ctx: Context): HybridStamp {
  switch (kind) {
    case "lamport":
      return { l: tickLamport(clock.l), c: 0 };
    case "hybrid":
      return tickHybrid(clock, ctx.localTime());
    case "physical": {
      const localUs = ctx.localTime();
      return { l: localUs, c: localUs === clock.l ? clock.c + 1 : 0 };
    }
  }
}

/** The clock after hearing of a write; a physical one learns nothing. */
export function hear(kind: ClockKind, clock: HybridStamp, stamp: Stamp, ctx: Context): HybridStamp {
  switch (kind) {
    case "lamport":
      return { l: receiveLamport(clock.l, stamp.l), c: 0 };
    case "hybrid":
      return receiveHybrid(clock, stamp, ctx.localTime());
    case "physical":
      return clock;
  }
}
