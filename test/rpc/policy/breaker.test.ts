import * as cockatiel from "cockatiel";
import Opossum from "opossum";
import { describe, expect, it, vi } from "vitest";
import { callPolicy } from "../../../src/rpc/index.ts";
import { tryAcquire, createBreaker, recordResult } from "../../../src/rpc/policy/breaker.ts";
import { SeededRandom, nowUs, useLibraryClock } from "./library-clock.ts";

type Work = () => Promise<unknown>;

interface Library {
  readonly policy: Parameters<typeof callPolicy.parse>[0];
  create(): { readonly call: (work: Work) => Promise<unknown>; readonly end?: () => void };
}

function ofCockatiel(breaker: () => cockatiel.IBreaker): Library["create"] {
  return () => {
    const policy = cockatiel.circuitBreaker(cockatiel.handleAll, {
      halfOpenAfter: 10_000,
      breaker: breaker(),
    });
    return { call: (work) => policy.execute(work) };
  };
}

const { ConsecutiveBreaker, CountBreaker, SamplingBreaker } = cockatiel;
const libraries: Readonly<Record<string, Library>> = {
  opossum: {
    policy: { preset: "opossum@9" },
    create() {
      const breaker = new Opossum((work) => work(), { timeout: false });
      return { call: (work) => breaker.fire(work), end: () => breaker.shutdown() };
    },
  },
  "cockatiel's ConsecutiveBreaker": {
    policy: { preset: "cockatiel-consecutive@3" },
    create: ofCockatiel(() => new ConsecutiveBreaker(5)),
  },
  "cockatiel's CountBreaker": {
    policy: { preset: "cockatiel-count@3", circuitBreaker: { window: 10, minCalls: 10 } },
    create: ofCockatiel(() => new CountBreaker({ threshold: 0.5, size: 10 })),
  },
  "cockatiel's SamplingBreaker": {
    policy: { preset: "cockatiel-sampling@3", circuitBreaker: { minCalls: 10 } },
    create: ofCockatiel(() => new SamplingBreaker({ threshold: 0.5, duration: 10_000, minimumRps: 1 })),
  },
};

/** A call in flight in both the library and the model. `end` completes it in the library. */
interface Running {
  readonly atMs: number;
  readonly isGood: boolean;
  readonly ticket: number;
  readonly end: () => void;
}

/**
 * Runs the same random calls through the library and the model. Returns the index of the first call that only one of
 * them admits, or -1.
 */
async function firstDifference({ policy, create }: Library, seed: string, overlap: boolean): Promise<number> {
  const drawn = new SeededRandom(seed);
  const { circuitBreaker: knobs } = callPolicy.parse(policy);
  const model = createBreaker(knobs!, nowUs());
  const library = create();
  const running: Running[] = [];
  let failing = drawn.next();

  async function finish({ atMs, isGood, ticket, end }: Running): Promise<void> {
    await vi.advanceTimersByTimeAsync(atMs - Date.now());
    end();
    await vi.advanceTimersByTimeAsync(0);
    recordResult(model, knobs!, ticket, isGood, nowUs());
  }

  for (let call = 0; call < 250; call++) {
    if (drawn.next() < 0.04) failing = drawn.oneOf([0, 0.3, 0.6, 1]);
    const isLong = drawn.next() < 0.05;
    const gap = drawn.oneOf(isLong ? [3001, 9999, 10_001, 30_001, 31_007] : [3, 17, 101, 503, 997]);
    const atMs = Date.now() + gap;
    running.sort((a, b) => a.atMs - b.atMs);
    while (running.length > 0 && running[0]!.atMs <= atMs) await finish(running.shift()!);
    await vi.advanceTimersByTimeAsync(atMs - Date.now());
    const isGood = drawn.next() >= failing;
    const takesMs = overlap ? drawn.oneOf([0, 0, 40, 1900, 12_000]) : 0;
    let end: (() => void) | undefined;
    const work: Work = () =>
      new Promise((resolve, reject) => {
        end = () => (isGood ? resolve("done") : reject(new Error("down")));
      });
    library.call(work).catch(() => undefined);
    await vi.advanceTimersByTimeAsync(0);
    const ticket = tryAcquire(model, knobs!, nowUs());
    if ((end === undefined) !== (ticket === 0)) return call;
    if (end === undefined) continue;
    const begun = { atMs: atMs + takesMs, isGood, ticket, end };
    if (takesMs === 0) await finish(begun);
    else running.push(begun);
  }
  library.end?.();
  return -1;
}

describe("the circuit breaker admits the same calls as", () => {
  useLibraryClock();
  const names = Object.keys(libraries);

  it.each(names)("%s, with sequential calls", async (name) => {
    for (let run = 0; run < 5; run++) {
      const seed = `${name} ${run}`;
      expect([seed, await firstDifference(libraries[name]!, seed, false)]).toEqual([seed, -1]);
    }
  });

  it.each(names)("%s, with concurrent calls", async (name) => {
    for (let run = 0; run < 5; run++) {
      const seed = `${name} ${run}`;
      expect([seed, await firstDifference(libraries[name]!, seed, true)]).toEqual([seed, -1]);
    }
  });
});
