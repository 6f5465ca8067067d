import { RandomStreams } from "../../../src/kernel/index.ts";

/** Creates the environment of an eviction policy: a random source, a clock and a request rate of 1,000 per second. */
export function createEvictionEnvironment(): {
  random: () => number;
  monotonicTime: () => number;
  rate: number;
  nowUs: number;
} {
  const around = {
    random: new RandomStreams("1").get("cache"),
    nowUs: 0,
    monotonicTime: () => around.nowUs,
    rate: 0.001,
  };
  return around;
}
