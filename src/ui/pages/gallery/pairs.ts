import { ENGINE, type Change, type SavedRun, type ScenarioSource } from "../../../session/index.ts";

/** One side of a comparison: a gallery scenario with optional overrides. */
export interface Side {
  readonly scenario: string;
  /**
   * The name that labels this run in the comparison, such as "with fencing". It becomes the name of the run's branch.
   */
  readonly name: string;
  readonly set?: readonly (readonly [path: string, value: string])[];
}

/** Two runs to compare side by side. */
export interface Pair {
  readonly title: string;
  readonly description: string;
  readonly sides: readonly [Side, Side];
  /** The simulated time at which the difference between the two runs is visible, in microseconds. */
  readonly atUs: number;
}

const LEASE = "consensus/lease-read";
const PRIMARIES = "replication/split-brain";
const SPANNER = "transactions/without-commit-wait";

export const pairs: readonly Pair[] = [
  {
    title: "CAP",
    description: "Two stores under one partition: one rejects requests, the other stays available",
    sides: [
      { scenario: "consistency/cp-partition", name: "refuses" },
      { scenario: "consistency/ap-partition", name: "answers" },
    ],
    atUs: 5_100_000,
  },
  {
    title: "Fencing",
    description: "Two primaries after a partition: both accept writes without fencing, only one with it",
    sides: [
      { scenario: PRIMARIES, name: "without fencing" },
      { scenario: PRIMARIES, name: "with fencing", set: [["cluster.options.fencing", "true"]] },
    ],
    atUs: 2_900_000,
  },
  {
    title: "Last write wins, or a merge",
    description: "A shopping cart under one fast clock: one store drops updates, the other keeps them all",
    sides: [
      { scenario: "consistency/lww-clock-skew", name: "last write wins" },
      { scenario: "consistency/or-set", name: "merges" },
    ],
    atUs: 3_900_000,
  },
  {
    title: "Leases and clock drift",
    description:
      "A leader serves reads under a lease: one read is stale with a slow clock, none with a good clock",
    sides: [
      { scenario: LEASE, name: "slow clock" },
      { scenario: LEASE, name: "good clock", set: [["faults[0].by", "0ppm"]] },
    ],
    atUs: 1_600_000,
  },
  {
    title: "PreVote",
    description: "A flapping link: it deposes every leader without PreVote, and none with it",
    sides: [
      { scenario: "consensus/flapping-link", name: "without PreVote" },
      { scenario: "consensus/flapping-link-with-prevote", name: "with PreVote" },
    ],
    atUs: 5_000_000,
  },
  {
    title: "Commit wait",
    description: "Ann's post is acknowledged before others can see it, or only once they all can",
    sides: [
      { scenario: SPANNER, name: "without commit wait" },
      { scenario: SPANNER, name: "with commit wait", set: [["cluster.options.commitWait", "true"]] },
    ],
    atUs: 522_000,
  },
];

/**
 * The branch IDs that `pairRun` gives to the two runs of a comparison: the one that is shown, and the one that it is
 * compared with.
 */
export const PAIR = { shown: 1, compared: 2 } as const;

/**
 * Builds a saved run for a side-by-side comparison. Each of the two compared runs becomes a named branch.
 *
 * @param second - The scenario text of the second run. If both runs use the same scenario, this is the same as `text`.
 */
export function pairRun({ sides }: Pair, { file, text }: ScenarioSource, second: string): SavedRun {
  const [a, b] = sides;
  const other: Change[] = second === text ? [] : [{ do: "text", text: second }];
  return {
    lightcone: "run",
    version: 1,
    engine: ENGINE,
    file,
    text,
    seed: "1",
    set: [],
    branches: [
      { name: a.name, parent: 0, changes: settings(a.set) },
      { name: b.name, parent: 0, changes: [...other, ...settings(b.set)] },
    ],
    shown: PAIR.shown,
  };
}

function settings(set: Pair["sides"][number]["set"] = []): Change[] {
  return set.map(([path, value]) => ({ do: "set", path, value }));
}
