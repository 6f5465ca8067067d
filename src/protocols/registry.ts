import { createProgramEntry, type ProgramEntry } from "../runtime/index.ts";
import { abdOptions } from "./abd/options.ts";
import { abd } from "./abd/abd.ts";
import { multiLeader, multiLeaderOptions, multiLeaderProblems } from "./multi-leader/index.ts";
import { chain } from "./chain/chain.ts";
import { chainOptions } from "./chain/options.ts";
import { causal } from "./causal/causal.ts";
import { causalOptions } from "./causal/options.ts";
import { clocks, clocksOptions } from "./clocks/clocks.ts";
import { multiPaxos } from "./multi-paxos/multi-paxos.ts";
import { paxosOptions, paxosProblems } from "./multi-paxos/options.ts";
import { ping, pingOptions } from "./ping/ping.ts";
import { quorum, quorumOptions, quorumProblems } from "./quorum/index.ts";
import { primaryBackupOptions, primaryBackupProblems } from "./primary-backup/options.ts";
import { primaryBackup } from "./primary-backup/primary-backup.ts";
import { raft, raftOptions, raftProblems } from "./raft/index.ts";
import { redisOptions, redisProblems } from "./redis/options.ts";
import { redis } from "./redis/redis.ts";
import { sentinelCalls, sentinelOptions, sentinelProblems } from "./sentinel/options.ts";
import { sentinel } from "./sentinel/sentinel.ts";
import { singleNodeCalls, singleNodeOptions, singleNodeProblems } from "./single-node/options.ts";
import { singleNode } from "./single-node/single-node.ts";
import { spanner, spannerOptions } from "./spanner/index.ts";
import { transactional, transactionalOptions } from "./transactional/index.ts";
import { twoPhaseOptions } from "./two-phase-commit/options.ts";
import { twoPhase } from "./two-phase-commit/two-phase-commit.ts";

/**
 * All protocols, by the value of `program` in a scenario. The web app's engine starts with `registry.on-demand.ts`
 * instead.
 */
export const protocols: Readonly<Record<string, ProgramEntry>> = {
  abd: createProgramEntry(abd, abdOptions),
  "multi-leader": createProgramEntry(multiLeader, multiLeaderOptions, multiLeaderProblems),
  chain: createProgramEntry(chain, chainOptions),
  causal: createProgramEntry(causal, causalOptions),
  clocks: createProgramEntry(clocks, clocksOptions),
  "multi-paxos": createProgramEntry(multiPaxos, paxosOptions, paxosProblems),
  ping: createProgramEntry(ping, pingOptions),
  quorum: createProgramEntry(quorum, quorumOptions, quorumProblems),
  "primary-backup": createProgramEntry(primaryBackup, primaryBackupOptions, primaryBackupProblems),
  raft: createProgramEntry(raft, raftOptions, raftProblems),
  redis: createProgramEntry(redis, redisOptions, redisProblems),
  sentinel: createProgramEntry(sentinel, sentinelOptions, sentinelProblems, sentinelCalls),
  "single-node": createProgramEntry(singleNode, singleNodeOptions, singleNodeProblems, singleNodeCalls),
  spanner: createProgramEntry(spanner, spannerOptions),
  transactional: createProgramEntry(transactional, transactionalOptions),
  "two-phase-commit": createProgramEntry(twoPhase, twoPhaseOptions),
};

/** Loads any missing protocols and resolves to whether there were any. This registry is always complete. */
export const loadProtocols = (): Promise<boolean> => Promise.resolve(false);
