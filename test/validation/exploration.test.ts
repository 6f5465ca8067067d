import { expect, it } from "vitest";
import { ModelChecker } from "../../src/experiments/index.ts";
import { openText } from "../experiments/model-check/open-text.ts";
import { refute } from "../experiments/model-check/refute.ts";
import { isThorough } from "../thorough.ts";

// Millions of states each: minutes, and a gigabyte. `npm test` looks at smaller bounds, in test/experiments/model-check.

const raft = (options: string): string =>
  `cluster: { nodes: 3, program: raft, options: { reads: log, ${options} } }`;

it.runIf(isThorough)(
  "Raft is safe with 3 nodes, 2 terms and 2 entries, in every order of 3 time-outs",
  () => {
    const bounds = "maxTerms: 2, maxEntries: 2, maxTimeouts: 3, operations: [{ write: [x, 1] }]";
    const exploration = new ModelChecker(openText(`${raft("bug: none")}\nmodelCheck: { ${bounds} }`));
    exploration.advance(Infinity);
    const { ended, properties, lucky } = exploration.finish("complete");
    expect({ ended, lucky }).toEqual({ ended: "complete", lucky: [] });
    expect(properties.map(({ finding }) => finding)).toEqual(new Array(6).fill("holds"));
  },
);

it.runIf(isThorough)(
  "Figure 8 of the Raft paper is found: an entry of an earlier term is committed and lost",
  () => {
    const options = "bug: commit-old-term, initialLeader: n1, maxBatch: 1";
    const bounds = "maxTerms: 4, maxEntries: 2, maxTimeouts: 3";
    expect(refute(`${raft(options)}\nmodelCheck: { ${bounds} }`)).toEqual(["raft/leader-completeness"]);
  },
);
