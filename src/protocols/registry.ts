import type { ProgramRegistry } from "../runtime/index.ts";

/** The protocols, by the value of `program` in a scenario. */
export const protocols: ProgramRegistry = {
  abd: () => import("./abd/abd.ts"),
  backup: () => import("./backup/backup.ts"),
  "multi-leader": () => import("./multi-leader/multi-leader.ts"),
  chain: () => import("./chain/chain.ts"),
  causal: () => import("./causal/causal.ts"),
  certification: () => import("./certification/certification.ts"),
  clocks: () => import("./clocks/clocks.ts"),
  "failover-manager": () => import("./failover-manager/failover-manager.ts"),
  "multi-paxos": () => import("./multi-paxos/multi-paxos.ts"),
  ping: () => import("./ping/ping.ts"),
  quorum: () => import("./quorum/quorum.ts"),
  "primary-backup": () => import("./primary-backup/primary-backup.ts"),
  raft: () => import("./raft/raft.ts"),
  redis: () => import("./redis/redis.ts"),
  sentinel: () => import("./sentinel/sentinel.ts"),
  "single-node": () => import("./single-node/single-node.ts"),
  spanner: () => import("./spanner/spanner.ts"),
  transactional: () => import("./transactional/transactional.ts"),
  "two-phase-commit": () => import("./two-phase-commit/two-phase-commit.ts"),
};
