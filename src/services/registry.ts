import { createProgramEntry, type ProgramEntry } from "../runtime/index.ts";
import { balancer } from "./load-balancer/load-balancer.ts";
import { balancerCalls, balancerOptions, balancerProblems } from "./load-balancer/schema.ts";
import { cache } from "./cache/cache.ts";
import { cacheCalls, cacheOptions, cacheProblems } from "./cache/options.ts";
import { queueCalls, queueOptions, queueProblems } from "./queue/options.ts";
import { queue } from "./queue/queue.ts";
import { serviceCalls, serviceOptions, serviceProblems } from "./service/options.ts";
import { service } from "./service/service.ts";
import { streamCalls, streamOptions, streamProblems } from "./stream/options.ts";
import { stream } from "./stream/stream.ts";

/** The service programs, by their `program` name in a scenario. */
export const services: Readonly<Record<string, ProgramEntry>> = {
  "load-balancer": {
    ...createProgramEntry(balancer, balancerOptions, balancerProblems, balancerCalls),
    isFlat: true,
  },
  cache: { ...createProgramEntry(cache, cacheOptions, cacheProblems, cacheCalls), isFlat: true },
  queue: { ...createProgramEntry(queue, queueOptions, queueProblems, queueCalls), isFlat: true },
  service: { ...createProgramEntry(service, serviceOptions, serviceProblems, serviceCalls), isFlat: true },
  stream: { ...createProgramEntry(stream, streamOptions, streamProblems, streamCalls), isFlat: true },
};
