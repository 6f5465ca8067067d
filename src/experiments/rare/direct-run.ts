import { Cluster, type ClusterSpec } from "../../cluster/index.ts";
import { NO_RECORDING, type RarePlan } from "./flux.ts";
import { levelReader } from "./watched-level.ts";

/** What a plain run without splitting shows. An excursion lasts from leaving the calm level until returning to it. */
export interface DirectRun {
  readonly seed: string;
  readonly durationUs: number;
  readonly excursions: number;
  /** For each excursion that reached the target level, the time when it first did. */
  readonly hitsUs: readonly number[];
  /** Some high levels in descending order, starting with the maximum, and how many excursions reached each. */
  readonly peaks: readonly { readonly level: number; readonly count: number }[];
}

const EVENTS_PER_EFFORT = 10_000;
/** The run ends at this many hits, which give the mean time between them to about ±6%. */
const MAX_HITS = 1_000;
/** Ranks of the excursions, by height, whose levels are reported. */
const PEAK_RANKS = [1, 5, 20, 100];

/** Simulates the scenario directly, up to its end or for 10,000 events per unit of `effort`. */
export function observeDirectly(
  spec: ClusterSpec,
  { watched, calm, reach, effort }: RarePlan,
  seed: string,
): DirectRun {
  const cluster = Cluster.create(spec, seed, "off", { recording: NO_RECORDING });
  cluster.samples.stop();
  const levelOf = levelReader(cluster, watched);
  const heights: number[] = [];
  const hitsUs: number[] = [];
  let height = calm;
  while (cluster.events < effort * EVENTS_PER_EFFORT && hitsUs.length < MAX_HITS && cluster.step()) {
    const level = Math.min(levelOf(), reach);
    if (level === reach && height < reach) hitsUs.push(cluster.nowUs);
    if (level <= calm && height > calm) heights.push(height);
    height = level <= calm ? calm : Math.max(height, level);
  }
  if (height > calm) heights.push(height);
  heights.sort((one, other) => other - one);
  const levels = new Set(PEAK_RANKS.flatMap((rank) => heights[rank - 1] ?? []));
  const peaks = Array.from(levels, (level) => ({ level, count: heights.lastIndexOf(level) + 1 }));
  return { seed, durationUs: cluster.nowUs, excursions: heights.length, hitsUs, peaks };
}
