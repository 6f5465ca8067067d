/** The product presets of `lightcone init`, of "Describe your own" and of docs/presets.md. */
import { READER, type Trigger } from "./symptoms.ts";

/** The places of products in an architecture, from the clients to the data. Each holds at most one product. */
export const TIERS = {
  dns: "Service discovery",
  proxy: "Proxy",
  app: "Platform",
  queue: "Messaging",
  cache: "Cache",
  pool: "Connection pool",
  store: "Data store",
} as const;

export type Tier = keyof typeof TIERS;

export interface Product {
  /** The name on the command line. If `yaml` has a `cluster`, it is also the name of that system. */
  readonly name: string;
  readonly aliases?: readonly string[];
  readonly title: string;
  readonly tier: Tier;
  /** What the preset models. It becomes a comment in the scenario. */
  readonly summary: string;
  /**
   * A block of docs/presets.md, verbatim. Its first system is the one that requests reach. Of its clients, only the
   * `discovery` of `users` is used.
   */
  readonly yaml: string;
  /** The system of `yaml` that stands for the next tier. Default: `backend`. */
  readonly backend?: string;
  /** Settings that start the product in a steady state, as in a trigger. */
  readonly settings?: Trigger["settings"];
  /** Triggers to try before those of the tier. */
  readonly triggers?: readonly Trigger[];
}

/** Returns the trigger that kills the primary of a managed database together with its agent. */
function hostFailure(agent: string): Trigger {
  return {
    symptoms: ["unavailability", "errors"],
    description: "The primary's host fails, and writes wait for the failover.",
    faults: [`{ at: 10s, crash: [$1, ${agent}] }`],
  };
}

export const PRODUCTS: readonly Product[] = [
  {
    name: "etcd",
    title: "etcd",
    tier: "store",
    summary: "Raft with the default timeouts of etcd 3.5.",
    yaml: `cluster:
  nodes: 3
  program: raft
  options:
    heartbeatInterval: 100ms
    electionTimeout: 1s..2s
    tick: 100ms
    checkQuorum: true
    preVote: true
    forwarding: { timeout: 7s }
    snapshot: { threshold: 100000, trailingEntries: 5000 }
    membership: single-server
    strictReconfigCheck: true
    maxLearners: 1`,
    settings: { "services.$.options.initialLeader": "$1" },
  },
  {
    name: "zookeeper",
    aliases: ["zk"],
    title: "ZooKeeper",
    tier: "store",
    summary: "Raft in place of Zab, with tickTime=2000 and syncLimit=5. Followers serve reads.",
    yaml: `cluster:
  nodes: 3
  program: raft
  options: { heartbeatInterval: 1s, electionTimeout: 10200ms..10400ms, disconnectTimeout: 200ms..400ms, reads: local }
network: { connections: { timeout: 10s } }`,
    settings: { "services.$.options.initialLeader": "$1" },
  },
  {
    name: "redis",
    aliases: ["sentinel", "redis-sentinel", "valkey"],
    title: "Redis with Sentinel",
    tier: "store",
    summary: "Asynchronous replication, and three Sentinels with down-after-milliseconds=5000.",
    yaml: `services:
  redis: { program: redis, nodes: 3 }
  sentinel: { program: sentinel, nodes: 3, options: { monitor: redis, downAfter: 5s } }
clients:
  users: { calls: redis, discovery: sentinel, rate: 20/s }
network: { connections: {} }`,
  },
  {
    name: "postgres",
    aliases: ["postgresql", "mysql", "mariadb"],
    title: "PostgreSQL or MySQL",
    tier: "store",
    summary: "A primary that waits for one of two standbys, with manual failover.",
    yaml: `cluster:
  nodes: 3
  program: primary-backup
  options: { mode: semi-sync, acks: 1, failover: manual, fencing: false }`,
    triggers: [
      {
        symptoms: ["stale-reads"],
        description: "Reports read from an asynchronous standby, and replication stops for 30 s.",
        settings: {
          "services.$.options.reads": "any",
          "services.$.options.mode": "async",
          "services.$.options.acks": undefined,
          "clients.reports": READER,
        },
        faults: ["{ at: 10s, partition: [[$1], $others], for: 30s }"],
      },
      {
        symptoms: ["inconsistent-data"],
        description:
          "During a lasting partition, an operator promotes an asynchronous standby, and both sides accept writes.",
        settings: {
          "services.$.options.mode": "async",
          "services.$.options.acks": undefined,
          "clients.users.until": "30s",
          "clients.remote": {
            calls: "$",
            target: "$2",
            rate: "10/s",
            from: "16s",
            until: "30s",
            keys: 20,
            mix: { write: 100 },
          },
        },
        faults: ["{ at: 10s, partition: [[$1], $others] }", "{ at: 15s, admin: $2, command: promote }"],
        shows: {
          description: "Two primaries end the run with different acknowledged writes.",
          expect:
            "leaders(at=69s) == 2 and metric(writes-ok of users from 16s) > 0 and metric(writes-ok of remote) > 0",
          metrics: ["split-brain", "writes-ok of users from 16s", "writes-ok of remote"],
        },
      },
      {
        symptoms: ["split-brain"],
        description:
          "With asynchronous replication, an operator promotes a standby while the old primary still runs.",
        settings: { "services.$.options.mode": "async", "services.$.options.acks": undefined },
        faults: [
          "{ at: 10s, partition: [[$1], $others], for: 30s }",
          "{ at: 15s, admin: $2, command: promote }",
        ],
      },
    ],
  },
  {
    name: "patroni",
    title: "PostgreSQL with Patroni",
    tier: "store",
    summary: "A primary and an asynchronous standby, with the default timeouts of Patroni 4.",
    yaml: `services:
  db: { program: primary-backup, nodes: 2, options: { mode: async, failover: managed, heartbeatInterval: 1s } }
  patroni: { program: failover-manager, nodes: 2, options: { preset: patroni, manages: db, coordinator: etcd } }
  etcd: { program: single-node, nodes: 1 }
clients:
  users: { calls: db, rate: 20/s, keys: 100 }
network: { latency: 200us, connections: {} }`,
    triggers: [
      hostFailure("patroni1"),
      {
        symptoms: ["split-brain", "lost-writes"],
        description:
          "The primary's agent is killed, so nothing demotes the primary when the standby is promoted.",
        faults: ["{ at: 10s, crash: patroni1, for: 45s }"],
        settings: { "run.until": "90s" },
      },
    ],
  },
  {
    name: "repmgr",
    title: "PostgreSQL with repmgr",
    tier: "store",
    summary: "A primary and an asynchronous standby, with the default timeouts of repmgr 5.",
    yaml: `services:
  db: { program: primary-backup, nodes: 2, options: { mode: async, failover: managed, heartbeatInterval: 1s } }
  repmgr: { program: failover-manager, nodes: 2, options: { preset: repmgr, manages: db } }
clients:
  users: { calls: db, rate: 20/s, keys: 100 }
network: { latency: 200us, connections: {} }`,
    triggers: [
      hostFailure("repmgr1"),
      {
        symptoms: ["lost-writes"],
        description:
          "Replication is interrupted for 10 s. The primary's host then fails, and the standby is promoted.",
        faults: ["{ at: 10s, cut: [$1, $2] }", "{ at: 20s, crash: [$1, repmgr1] }"],
        settings: { "run.until": "2min" },
      },
      {
        symptoms: ["split-brain"],
        description: "A partition separates the two hosts for 90 s, and nothing demotes the old primary.",
        faults: ["{ at: 10s, partition: [[$1, repmgr1], [$2, repmgr2]], for: 90s }"],
        settings: { "run.until": "2min" },
        shows: {
          description: "Two nodes are the primary at the same time.",
          expect: "metric(split-brain) > 1s",
        },
      },
    ],
  },
  {
    name: "galera",
    title: "Galera Cluster",
    tier: "store",
    summary: "Three nodes that all accept transactions, and certify their write sets.",
    yaml: `cluster:
  nodes: 3
  program: certification
  options: { firstCommitterWins: false, suspectTimeout: 5s }`,
    settings: { "clients.users.kind": "transactions" },
    triggers: [
      {
        symptoms: ["lost-writes", "inconsistent-data"],
        description: "There is no fault: clients on different nodes update the same two keys.",
        settings: {
          "services.$.options.operationTime": "exponential(5ms)",
          "clients.users.style": "rw-register",
          "clients.users.target": "sticky",
          "clients.users.keys": 2,
          "run.until": "10s",
        },
        faults: [],
        shows: {
          description: "Transactions commit over concurrent writes, which violates snapshot isolation.",
          expect: "count(overwrite) > 0 and violated(snapshot-isolation)",
          metrics: ["operations-ok"],
        },
      },
    ],
  },
  {
    name: "cassandra",
    aliases: ["scylladb"],
    title: "Cassandra",
    tier: "store",
    summary: "Three replicas per key, with QUORUM reads and writes, and last write wins.",
    yaml: `cluster:
  nodes: 6
  program: quorum
  options: { n: 3, r: 2, w: 2, versions: physical, conflicts: lww, readRepair: true }`,
    triggers: [
      {
        symptoms: ["stale-reads", "lost-writes"],
        description: "One node's clock jumps ahead by a minute, so its writes win over later ones.",
        faults: ["{ at: 10s, clock-step: $1, by: 60s }"],
      },
    ],
  },
  {
    name: "database",
    title: "Single database server",
    tier: "store",
    summary: "One server without replicas, with a capacity of 500 requests per second.",
    yaml: "cluster: { nodes: 1, program: single-node, cpuPerEvent: 2ms }",
  },
  {
    name: "pool",
    aliases: ["connection-pool", "hikaricp"],
    title: "Connection pool",
    tier: "pool",
    summary: "Ten connections. A request waits up to 30 s for one, and holds it until the database responds.",
    yaml: `services:
  pool: { concurrency: 10, serviceTime: 0, queueTimeout: 30s, calls: backend }
  backend: {}`,
  },
  {
    name: "pgbouncer",
    title: "PgBouncer",
    tier: "pool",
    summary: "Transaction pooling with the defaults of PgBouncer 1.24.",
    yaml: `services:
  pooler: { program: pooler, preset: pgbouncer, calls: db }
  db: { program: primary-backup, nodes: 2, options: { mode: async, failover: manual, fencing: false } }
clients:
  app: { calls: pooler, rate: 20/s, policy: { timeout: 1s } }
network: { connections: { timeout: 15min } }`,
    backend: "db",
    triggers: [
      {
        symptoms: ["unavailability", "errors"],
        description: "$next is down for 2 s, and the pooler then waits 15 s before it connects again.",
        faults: ["{ at: 10s, crash: $next, for: 2s }"],
      },
    ],
  },
  {
    name: "memcached",
    aliases: ["cache", "redis-cache"],
    title: "Memcached or Redis cache",
    tier: "cache",
    summary: "Cache-aside with LRU eviction and a TTL of one minute.",
    yaml: `services:
  cache: { program: cache, ttl: 60s, calls: backend }
  backend: {}`,
  },
  {
    name: "rabbitmq",
    aliases: ["queue"],
    title: "RabbitMQ",
    tier: "queue",
    summary: "A quorum queue on one node, with at-least-once delivery to two workers.",
    yaml: `services:
  rabbitmq: { program: queue, preset: rabbitmq, consumer: workers, prefetch: 10 }
  workers: { replicas: 2, concurrency: 2, serviceTime: 20ms, calls: backend }
  backend: {}`,
  },
  {
    name: "kafka",
    aliases: ["consumer-group"],
    title: "Kafka",
    tier: "queue",
    summary:
      "A topic with six partitions on three brokers, and a group of three consumers with default timeouts.",
    yaml: `services:
  kafka:
    program: stream
    partitions: 6
    replication: { factor: 3, acks: all, minInSyncReplicas: 2 }
    disk: { flushInterval: 30s }
    consumerGroups: { main: { consumer: workers, sessionTimeout: 45s, commitInterval: 5s } }
  workers: { replicas: 3, serviceTime: 20ms, calls: backend }
  backend: { program: single-node, nodes: 1 }`,
    triggers: [
      {
        symptoms: ["lost-writes"],
        description: "The workers slow down for 30 s, and messages expire before they are processed.",
        settings: { "services.$.retention": { duration: "10s" } },
        faults: ["{ at: 10s, slow-node: workers, factor: 20, for: 30s }"],
        shows: { expect: "metric(messages-lost) > 0", metrics: ["messages-lost"] },
      },
    ],
  },
  {
    name: "kubernetes",
    aliases: ["k8s"],
    title: "Kubernetes",
    tier: "app",
    summary: "A Deployment of three pods, with the default readiness and liveness probes.",
    yaml: `services:
  app:
    replicas: 3
    concurrency: 2
    serviceTime: lognormal(35ms, 0.5)
    maxInFlight: 100
    startupTime: 10s
    readinessProbe: { interval: 10s, timeout: 1s, failureThreshold: 3 }
    livenessProbe: { interval: 10s, timeout: 1s, failureThreshold: 3 }
    calls: backend
  backend: {}`,
    triggers: [
      {
        symptoms: ["crash-loop"],
        description:
          "The load rises above the capacity, so liveness probes time out in the queue and pods are restarted.",
        settings: {
          "run.until": "4min",
          "services.$.concurrency": 1,
          "services.$.serviceTime": "200ms",
          "clients.users.rate": "5/s",
        },
        faults: ["{ at: 10s, load: users, to: 25/s }"],
      },
    ],
  },
  {
    name: "nginx",
    title: "nginx",
    tier: "proxy",
    summary: "A reverse proxy with the defaults of nginx 1.22.",
    yaml: `services:
  nginx: { program: load-balancer, preset: nginx, calls: backend }
  backend: { replicas: 3 }`,
  },
  {
    name: "haproxy",
    title: "HAProxy",
    tier: "proxy",
    summary: "A load balancer with the defaults of HAProxy 2.6, and health checks.",
    yaml: `services:
  haproxy: { program: load-balancer, preset: haproxy, healthCheck: {}, calls: backend }
  backend: { replicas: 3 }`,
  },
  {
    name: "dns",
    aliases: ["coredns", "route53"],
    title: "DNS",
    tier: "dns",
    summary: "Each client looks up the address, and caches the answer for 30 s.",
    yaml: `services:
  dns: { program: registry, records: { backend: backend }, ttl: 30s }
  backend: {}
clients:
  users: { calls: backend, discovery: dns, rate: 20/s }`,
  },
];

/** The application of an architecture without a platform. */
export const PLAIN_APP: Product = {
  name: "app",
  title: "Your application",
  tier: "app",
  summary:
    "Three replicas with two threads each. The capacity is their six threads divided by the mean service time.",
  yaml: `services:
  app:
    replicas: 3
    concurrency: 2
    serviceTime: lognormal(35ms, 0.5)
    maxInFlight: 100
    calls: backend`,
};
