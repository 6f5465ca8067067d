import { NOT_VALIDATED, obstaclesIn, type Scaling } from "../../runtime/index.ts";
import type { BalancerOptions } from "./options.ts";
import { resolveBalancerOptions, type BalancerConfig } from "./schema.ts";

const OUT_OF_ROTATION = "each backend that it takes out of rotation is a larger share of a smaller fleet";

/** The number of load balancers is kept, so that each sends the same load to a backend as at full size. */
export function balancerScaling(config: BalancerConfig): Scaling {
  const options = resolveBalancerOptions(config);
  return {
    replicas: "kept",
    serviceTimes: options.serviceTime === undefined ? [] : [options.serviceTime],
    rotatesOver: ["round-robin", "least-connections"].includes(options.algorithm) ? config.calls : undefined,
    obstacles: obstaclesIn<BalancerOptions & Pick<BalancerConfig, "routes">>({
      routes: config.routes !== undefined && NOT_VALIDATED,
      algorithm:
        (options.algorithm.endsWith("hash") &&
          "the load of a hot key stays on one backend, so backends are not loaded equally") ||
        (options.algorithm === "least-response-time" && NOT_VALIDATED),
      choiceCount: (options.choiceCount ?? 2) > 2 && "the choices would cover most of a smaller fleet",
      withReplacement: false,
      weights: Object.keys(options.weights).length > 0 && "the backends are not uniform",
      policy: false,
      healthCheck: options.healthCheck !== undefined && OUT_OF_ROTATION,
      passiveHealthCheck: options.passiveHealthCheck !== undefined && OUT_OF_ROTATION,
      panicThreshold: options.panicThreshold > 0 && NOT_VALIDATED,
      slowStart: options.slowStart > 0 && NOT_VALIDATED,
      connections: options.connections !== undefined && NOT_VALIDATED,
      shuffleShardSize:
        options.shuffleShardSize !== undefined && "the overlap of shards depends on the number of backends",
      rateLimit: options.rateLimit !== undefined && "its limit applies to the total load",
      serviceTime: false,
    }),
  };
}
