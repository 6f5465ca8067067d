/** A starting point for the user's own scenario. `#/new/NAME` opens it in the Edit tab. */
export interface Template {
  readonly name: string;
  readonly kind: "architecture" | "cluster";
  readonly title: string;
  readonly summary: string;
  /** The scenario's YAML. */
  readonly text: string;
}

const CLUSTER_WORKLOAD = `network: { latency: "lognormal(5ms, 0.4)" }
workload: { clients: 2, rate: 4/s, keys: 1 }
run: { until: 10s }`;

const webUsers = (keys: number): string => `clients:
  users:
    count: 10
    rate: 100/s
    keys: ${keys}
    mix: { read: 90, write: 10 }
    calls: ingress
    policy: { timeout: 1s, retry: { maxAttempts: 3 } }`;

const DEFINITIONS: readonly Template[] = [
  {
    name: "single-service",
    kind: "architecture",
    title: "Single service",
    summary: "Clients that retry, and one service. A short pause is enough to start a retry storm.",
    text: `clients:
  people:
    count: 20
    rate: 200/s
    calls: orders
    policy: { timeout: 1s, retry: { maxAttempts: 3 } }
services:
  orders:
    concurrency: 16
    serviceTime: "lognormal(41ms, 0.5)"
    maxInFlight: 500
run: { until: 60s }`,
  },
  {
    name: "web-application",
    kind: "architecture",
    title: "Web application",
    summary: "A load balancer, three application replicas, a cache, and a database.",
    text: `${webUsers(200)}
services:
  ingress: { program: load-balancer, calls: app }
  app: { replicas: 3, concurrency: 8, serviceTime: 10ms, calls: cache }
  cache: { program: cache, ttl: 20s, calls: database }
  database: { concurrency: 4, serviceTime: 20ms }
run: { until: 30s }`,
  },
  {
    name: "microservices",
    kind: "architecture",
    title: "Online shop",
    summary: "Eight components behind one frontend, with a shared database and a slow payment service.",
    text: `${webUsers(500)}
services:
  ingress: { program: load-balancer, calls: frontend }
  frontend: { replicas: 3, concurrency: 8, serviceTime: 10ms, calls: [auth, catalog, checkout] }
  auth: { concurrency: 8, serviceTime: 5ms }
  catalog: { replicas: 2, concurrency: 8, serviceTime: 10ms, calls: redis }
  redis: { program: cache, ttl: 20s, calls: postgres }
  checkout: { replicas: 2, concurrency: 8, serviceTime: 20ms, calls: [payments, postgres] }
  payments: { concurrency: 8, serviceTime: 40ms }
  postgres: { concurrency: 4, serviceTime: 10ms }
run: { until: 30s }`,
  },
  {
    name: "work-queue",
    kind: "architecture",
    title: "Work queue",
    summary: "An API accepts writes and queues them for a pool of workers.",
    text: `clients:
  users: { count: 10, rate: 100/s, mix: { read: 0, write: 100 }, calls: api, policy: { timeout: 1s } }
services:
  api: { replicas: 2, concurrency: 8, serviceTime: 5ms, calls: jobs }
  jobs: { program: queue, consumer: workers, prefetch: 10 }
  workers: { replicas: 2, concurrency: 4, serviceTime: 40ms }
run: { until: 30s }`,
  },
  {
    name: "event-driven",
    kind: "architecture",
    title: "Endpoints and events",
    summary: "An API with two endpoints. Checkout publishes to a stream that two consumer groups read.",
    text: `clients:
  users: { count: 10, rate: 100/s, keys: 200, mix: { browse: 8, checkout: 2 }, calls: api, policy: { timeout: 1s } }
services:
  api:
    concurrency: 16
    endpoints:
      browse: [{ serviceTime: 5ms }, catalog]
      checkout: [{ serviceTime: 10ms }, payments, events]
  catalog: { concurrency: 8, serviceTime: 10ms }
  payments: { concurrency: 4, serviceTime: 40ms }
  events:
    program: stream
    partitions: 4
    consumerGroups: { shipping: { consumer: shipping }, mail: { consumer: mail } }
  shipping: { replicas: 2, concurrency: 2, serviceTime: 30ms }
  mail: { concurrency: 2, serviceTime: 20ms }
run: { until: 30s }`,
  },
  {
    name: "raft",
    kind: "cluster",
    title: "Raft cluster",
    summary: "Five replicas that elect a leader and stay linearizable under partitions.",
    text: `cluster: { nodes: 5, program: raft }
${CLUSTER_WORKLOAD}
checks: [linearizable, raft/*]`,
  },
  {
    name: "quorum",
    kind: "cluster",
    title: "Quorum store",
    summary: "Leaderless replication in the style of Dynamo, with adjustable read and write quorums.",
    text: `cluster:
  nodes: 3
  program: quorum
  options: { n: 3, r: 2, w: 2 }
${CLUSTER_WORKLOAD}
checks: [linearizable]`,
  },
  {
    name: "primary-backup",
    kind: "cluster",
    title: "Primary and backups",
    summary: "One primary that replicates its writes to two backups.",
    text: `cluster: { nodes: 3, program: primary-backup }
${CLUSTER_WORKLOAD}
checks: [linearizable]`,
  },
];

export const TEMPLATES: readonly Template[] = DEFINITIONS.map((template) => ({
  ...template,
  text: `lightcone: 2\ntitle: ${template.title}\n${template.text}\n`,
}));
