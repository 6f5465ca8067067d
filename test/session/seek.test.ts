import * as fc from "fast-check";
import { expect, it } from "vitest";
import { Cluster } from "../../src/runtime/index.ts";
import { compile, parseScenario } from "../../src/scenario/index.ts";
import { applyValidEdit, finish, openSmallSession } from "./small-run.ts";
import { isThorough, scaledRuns } from "../thorough.ts";

/** The interval between seek targets, in events. */
const STEP = isThorough ? 1 : 11;

/** Returns the state hash after every `STEP`-th event of a forward-only run. */
function forwardHashes(text: string): string[] {
  const parsed = parseScenario(text, "small.yaml");
  if (!parsed.ok) throw new Error(parsed.error[0]!.problem);
  const cluster = Cluster.create(compile(parsed.value, "7"), "7", "off");
  const hashes: string[] = [];
  for (let event = 0; cluster.step(); event++) if (event % STEP === 0) hashes.push(cluster.stateHash());
  return hashes;
}

it("reproduces the forward run's state when seeking to any event of any branch in any order", async () => {
  const { session, info } = await openSmallSession();
  await finish(session);
  const branch = await applyValidEdit(session, { do: "inject", atUs: 2_500_000, yaml: "crash: leader" });
  await finish(session);
  const forward = new Map([
    [0, forwardHashes(info.text)],
    [branch.branch, forwardHashes(branch.text)],
  ]);
  const target = fc.tuple(fc.constantFrom(0, branch.branch), fc.double({ min: 0, max: 1, noNaN: true }));
  await fc.assert(
    fc.property(fc.array(target, { minLength: 1, maxLength: 12 }), async (targets) => {
      for (const [id, share] of targets) {
        const hashes = forward.get(id)!;
        const at = Math.round(share * (hashes.length - 1));
        const event = at * STEP;
        const frame = await session.frame({ event, hash: true, branch: id });
        expect([id, frame.event, frame.stateHash]).toEqual([id, event, hashes[at]]);
      }
    }),
    { numRuns: scaledRuns(40) },
  );
  expect(forward.get(0)).not.toEqual(forward.get(branch.branch));
});
