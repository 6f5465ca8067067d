import { expect, it } from "vitest";
import { ModelChecker } from "../../../src/experiments/index.ts";
import { isThorough } from "../../thorough.ts";
import { openText } from "./open-text.ts";
import { refute } from "./refute.ts";

// The deliberate bugs of the gallery's programs, found without the handwritten schedules that its scenarios use.

const raft = (options: string, rest = ""): string =>
  `cluster: { nodes: 3, program: raft, options: { reads: log, ${options} }${rest} }`;
const paxos = (bug: string): string =>
  `cluster: { nodes: 3, program: multi-paxos, options: { proposers: any, bug: ${bug} } }`;
const primaryBackup = (bug: string): string =>
  `cluster: { nodes: 3, program: primary-backup, options: { mode: semi-sync, bug: ${bug} } }`;
const chain = (bug: string): string => `cluster: { nodes: 3, program: chain, options: { bug: ${bug} } }`;

const twoWrites = "operations: [{ write: [x, 1] }, { write: [x, 2] }]";
const twoTerms = "maxTerms: 2, maxEntries: 2, maxTimeouts: 3, operations: [{ write: [x, 1] }]";
const withCrash = "maxTimeouts: 3, maxCrashes: 1, operations: [{ write: [x, 1] }]";

it.each([
  [raft("bug: forget-vote-on-restart"), "maxTerms: 1, maxCrashes: 1", "raft/vote-durability"],
  [raft("bug: skip-log-check"), "maxTerms: 2, maxTimeouts: 2", "raft/leader-completeness"],
  ...(isThorough
    ? ["commit-most-frequent", "cut-by-late-append"].map((bug) => [
        raft(`bug: ${bug}`),
        twoTerms,
        "raft/leader-completeness",
      ])
    : []),
  [paxos("accept-anything"), `maxTimeouts: 3, ${twoWrites}`, "multi-paxos/chosen-value-stability"],
  [paxos("forget-promise"), `maxTimeouts: 3, maxCrashes: 1, ${twoWrites}`, "multi-paxos/promise-durability"],
  [paxos("ignore-accepted"), `maxTimeouts: 3, ${twoWrites}`, "multi-paxos/chosen-value-stability"],
  [primaryBackup("ack-before-backup"), withCrash, "primary-backup/durability"],
  [primaryBackup("ignore-epoch"), withCrash, "primary-backup/durability"],
  [primaryBackup("shorter-log-takes-over"), withCrash, "primary-backup/durability"],
  [chain("respond-before-tail"), withCrash, "chain/durability"],
  [chain("join-without-history"), withCrash, "chain/durability"],
  [
    "cluster: { nodes: 3, program: quorum, options: { n: 3, r: 1, w: 3, readRepair: false, bug: newest-by-arrival } }",
    `maxTimeouts: 0, ${twoWrites}`,
    "quorum/monotonic-versions",
  ],
])(
  "the shortest counterexample for %s within { %s } violates %s in an ordinary run",
  (cluster, bounds, invariant) => {
    expect(refute(`${cluster}\nmodelCheck: { ${bounds} }`)).toEqual([invariant]);
  },
);

it("finds no violation in any interleaving of Raft's first term", () => {
  const exploration = new ModelChecker(openText(`${raft("bug: none")}\nmodelCheck: { maxTerms: 1 }`));
  exploration.advance(Infinity);
  const { ended, properties, randomizedNodes } = exploration.finish("complete");
  expect({ ended, randomizedNodes }).toEqual({ ended: "complete", randomizedNodes: [] });
  expect(properties.map(({ finding }) => finding)).toEqual(new Array(6).fill("holds"));
});
