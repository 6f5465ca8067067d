import type { Context } from "../../runtime/index.ts";
import type { Stamp } from "../crdt/lww-register.ts";
import { receiveHybrid, tickHybrid, type HybridStamp } from "../timestamps/hybrid.ts";
import { receiveLamport, tickLamport } from "../timestamps/lamport.ts";

/** The clocks that can timestamp writes: physical, Lamport or hybrid logical. */
export const CLOCKS = ["physical", "lamport", "hybrid"] as const;

export type ClockKind = (typeof CLOCKS)[number];

/**
 * Advances the clock for a write. If a physical clock shows the same time as at the previous write, the logical
 * component `c` is incremented to break the tie.
 */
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

/** Advances the clock on receiving a write. A physical clock is unaffected. */
export function receiveStamp(kind: ClockKind, clock: HybridStamp, stamp: Stamp, ctx: Context): HybridStamp {
  switch (kind) {
    case "lamport":
      return { l: receiveLamport(clock.l, stamp.l), c: 0 };
    case "hybrid":
      return receiveHybrid(clock, stamp, ctx.localTime());
    case "physical":
      return clock;
  }
}
