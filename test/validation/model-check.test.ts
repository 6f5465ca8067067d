import { expect, it } from "vitest";
import { ModelChecker } from "../../src/experiments/index.ts";
import { openText } from "../experiments/model-check/open-text.ts";
import { refute } from "../experiments/model-check/refute.ts";
import { isThorough } from "../thorough.ts";

// Each test explores millions of states, which takes minutes and about 1 GB. `npm test` uses smaller bounds, in
// test/experiments/model-check.

const raft = (options: string): string =>
  `cluster: { nodes: 3, program: raft, options: { reads: log, ${options} } }`;

it.runIf(isThorough)(
  "finds Raft safe with 3 nodes, 2 terms and 2 entries, in all interleavings of 3 timeouts",
  () => {
    const bounds = "maxTerms: 2, maxEntries: 2, maxTimeouts: 3, operations: [{ write: [x, 1] }]";
    const exploration = new ModelChecker(openText(`${raft("bug: none")}\nmodelCheck: { ${bounds} }`));
    exploration.advance(Infinity);
    const { ended, properties, randomizedNodes } = exploration.finish("complete");
    expect({ ended, randomizedNodes }).toEqual({ ended: "complete", randomizedNodes: [] });
    expect(properties.map(({ finding }) => finding)).toEqual(new Array(6).fill("holds"));
  },
);

it.runIf(isThorough)(
  "finds Figure 8 of the Raft paper, in which an entry of an earlier term is committed and then lost",
  () => {
    const options = "bug: commit-old-term, initialLeader: n1, maxBatch: 1";
    const bounds = "maxTerms: 4, maxEntries: 2, maxTimeouts: 3";
    expect(refute(`${raft(options)}\nmodelCheck: { ${bounds} }`)).toEqual(["raft/leader-completeness"]);
  },
);
