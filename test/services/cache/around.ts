import { RandomStreams } from "../../../src/kernel/index.ts";

/** What a policy sees of the world, and the requests of a trace: a thousand a second. */
export function createAround(): {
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
