import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { LinkState, RunPosition } from "../../../../src/ui/run/link/link-state.ts";
import { fromReadable, versionOf, type ReadableUrlContext } from "../../../../src/ui/run/link/readable.ts";
import { toReadable } from "../../../../src/ui/run/link/capture-state.ts";
import { parseRoute, runHash } from "../../../../src/ui/shared/navigation/route.ts";

const nodes = ["n1", "n2", "event", "c1"];
const known: ReadableUrlContext = { name: "a/b", seed: "42", selection: { kind: "node", node: 1 }, nodes };
const view = { tab: "", isFollowing: true, fromUs: 0, spanUs: 0 };
const start: RunPosition = { event: -1, timeUs: 0, selection: known.selection, view };

function stateAt(position: RunPosition, seed = "42"): LinkState {
  const run = {
    lightcone: "run" as const,
    version: 1 as const,
    engine: "lightcone/0.2.0",
    file: "scenarios/a/b.yaml",
    text: "",
    seed,
    set: [],
    branches: [],
    shown: 0,
  };
  return { run, position };
}

const someNode = fc.nat(nodes.length - 1);
const somePlace: fc.Arbitrary<RunPosition> = fc.record(
  {
    event: fc.nat(1e9),
    timeUs: fc.nat(1e12),
    seenUs: fc.nat(1e12),
    selection: fc.oneof(
      fc.constant({ kind: "none" as const }),
      fc.record({ kind: fc.constant("node" as const), node: someNode }),
      fc.record({ kind: fc.constant("link" as const), from: someNode, to: someNode }),
      fc.record({ kind: fc.constant("event" as const), event: fc.nat(1e9) }),
      fc.record({ kind: fc.constant("operation" as const), index: fc.nat(1e6) }),
    ),
    view: fc.constantFrom(
      view,
      { ...view, tab: "events" },
      { ...view, models: "" },
      { ...view, models: "transactions.causal" },
    ),
  },
  { requiredKeys: ["event", "timeUs", "selection", "view"] },
);

test("round-trips a position through a readable URL", async () => {
  await fc.assert(
    fc.property(somePlace, (place) => {
      const route = parseRoute(runHash(toReadable(stateAt(place), known, false)!), "");
      expect(route.page === "run" && fromReadable(route, known)).toEqual({ ok: true, value: place });
    }),
  );
});

test("omits the query at the start of a run, and identifies a later position by its time", () => {
  expect(runHash(toReadable(stateAt(start), known, true)!)).toBe("#/run/a/b");
  expect(runHash(toReadable(stateAt({ ...start, event: 7, timeUs: 2_173_000 }, "43"), known, true)!)).toBe(
    "#/run/a/b?seed=43&at=2.173s&v=0.2.0",
  );
});

test("returns no readable URL for state that requires a packed link", () => {
  const { run } = stateAt(start);
  const branches = [{ name: "a", parent: 0, changes: [] }];
  const unreadable: LinkState[] = [
    { run: { ...run, branches }, position: start },
    stateAt({ ...start, compared: 1 }),
    stateAt({ ...start, marks: [{ event: 1, timeUs: 5, name: "here" }] }),
    stateAt({ ...start, view: { ...view, isFollowing: false, fromUs: 5, spanUs: 10 } }),
  ];
  for (const state of unreadable) expect(toReadable(state, known, true)).toBeUndefined();
});

test("names the invalid value in a URL parameter", () => {
  const wrong = [
    [{ at: "soon" }, '"soon" is not a duration'],
    [{ at: "-1s" }, 'the time "-1s" must not be negative'],
    [{ at: "1s", event: "-3" }, '"-3" is not an event number'],
    [{ select: "n9" }, 'cannot select "n9": it is not part of this run'],
    [{ select: "link.n1.n9" }, 'cannot select "link.n1.n9": it is not part of this run'],
  ] as const;
  for (const [words, error] of wrong)
    expect(fromReadable({ name: "a/b", ...words }, known)).toEqual({ ok: false, error });
});

test("extracts the version from an engine identifier", () => {
  expect(versionOf("lightcone/0.2.0")).toBe("0.2.0");
});
