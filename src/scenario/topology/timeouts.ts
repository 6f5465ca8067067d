/** Bounds the mean duration of a call that can time out, from the mean and variance of its latency. */
import { exp, sum } from "../../base/index.ts";
import { meanUs, type Distribution } from "../../kernel/index.ts";
import type { CallPolicy } from "../../rpc/index.ts";
import type { Demand } from "../../runtime/index.ts";

type Latency = Pick<Demand, "latencyUs" | "variance">;

/** Returns the time after which a caller can stop waiting for its first attempt, in microseconds, or Infinity. */
export function attemptLimitUs(policy: CallPolicy | undefined, isBestCase: boolean): number {
  if (policy === undefined) return Infinity;
  const { timeoutUs, timeoutMultipliers, deadlineUs, hedging } = policy;
  const hedgeUs = isBestCase && hedging !== undefined ? hedging.delayUs : Infinity;
  return Math.min(timeoutUs * (timeoutMultipliers[0] ?? 1), deadlineUs, hedgeUs);
}

/**
 * Returns the latency of a call that ends after `limitUs` at the latest. Its mean is the lowest (`isBestCase`) or the
 * highest that any distribution with the given mean and variance allows (Scarf 1958).
 */
export function truncate(
  { latencyUs, variance = 0 }: Latency,
  limitUs: number,
  isBestCase: boolean,
): Latency {
  if (limitUs === Infinity) return { latencyUs, variance };
  const truncated = { variance: Math.min(variance, (limitUs * limitUs) / 4) };
  if (!isBestCase || variance === 0) return { ...truncated, latencyUs: Math.min(latencyUs, limitUs) };
  if (!Number.isFinite(variance + latencyUs)) return { ...truncated, latencyUs: 0 };
  const [slackUs, square] = [limitUs - latencyUs, latencyUs * latencyUs];
  return {
    ...truncated,
    latencyUs:
      2 * latencyUs * limitUs <= square + variance
        ? (limitUs * square) / (square + variance)
        : latencyUs - (Math.sqrt(variance + slackUs * slackUs) - slackUs) / 2,
  };
}

/** Returns whether more than a tenth of the calls can take longer than `limitUs`, by Cantelli's inequality. */
export function mayOftenExceed({ latencyUs, variance = 0 }: Latency, limitUs: number): boolean {
  return limitUs < Infinity && latencyUs + 3 * Math.sqrt(variance) > limitUs;
}

/** Returns the mean and variance of a distribution. For a normal one, the variance ignores the cutoff at 0. */
export function latencyOf(distribution: Distribution): Required<Latency> {
  return { latencyUs: meanUs(distribution), variance: varianceOf(distribution) };
}

export function varianceOf(distribution: Distribution): number {
  const mean = meanUs(distribution);
  if (mean === Infinity) return Infinity;
  switch (distribution.kind) {
    case "constant":
      return 0;
    case "uniform":
      return squareOf(distribution.highUs - distribution.lowUs) / 12;
    case "exponential":
      return squareOf(mean);
    case "normal":
      return squareOf(distribution.deviationUs);
    case "lognormal":
      return squareOf(mean) * (exp(squareOf(distribution.sigma)) - 1);
    case "pareto":
      return distribution.shape <= 2
        ? Infinity
        : squareOf(mean) / (distribution.shape * (distribution.shape - 2));
    case "percentiles": {
      const { points } = distribution;
      const parts = points.slice(1).map(([percent, highUs], index) => {
        const [from, lowUs] = points[index]!;
        return [(percent - from) / 100, { kind: "uniform", lowUs, highUs }] as const;
      });
      return varianceOf({ kind: "mix", parts });
    }
    case "mix":
      return sum(
        distribution.parts.map(
          ([weight, part]) => weight * (varianceOf(part) + squareOf(meanUs(part) - mean)),
        ),
      );
    case "sum":
      return sum(distribution.parts.map(varianceOf));
  }
}

const squareOf = (value: number): number => value * value;
