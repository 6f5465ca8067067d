import type { ProgramRegistry } from "../runtime/index.ts";

/** The program that a system under `services` runs if the scenario omits its `program` key. */
export const DEFAULT_PROGRAM = "service";

/** The program that stands for a system with `shards`. A scenario does not name it; see `ProgramEntry.repeats`. */
export const ROUTER_PROGRAM = "shard-router";

/** The programs of a replicated stream's brokers and controller. A scenario does not name them; see `ProgramEntry.companions`. */
export const STREAM_PROGRAMS = ["stream-broker", "stream-controller"] as const;

/** The service programs, by the value of `program` in a scenario. */
export const services: ProgramRegistry = {
  "load-balancer": () => import("./load-balancer/load-balancer.ts"),
  cache: () => import("./cache/cache.ts"),
  pooler: () => import("./pooler/pooler.ts"),
  "push-server": () => import("./push/push-server.ts"),
  queue: () => import("./queue/queue.ts"),
  registry: () => import("./discovery/registry.ts"),
  service: () => import("./service/service.ts"),
  "shard-router": () => import("./shard-router/shard-router.ts"),
  stream: () => import("./stream/stream.ts"),
  "stream-broker": () => import("./stream/replication/broker.ts"),
  "stream-controller": () => import("./stream/replication/controller.ts"),
  subscribers: () => import("./push/subscribers.ts"),
};
