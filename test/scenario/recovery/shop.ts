/** A shop of eight components in which a short pause of the database starts a retry storm. */
export const SHOP = `lightcone: 2
title: Shop
clients:
  users: { count: 10, rate: 100/s, keys: 500, mix: { read: 90, write: 10 }, calls: ingress, policy: { timeout: 1s, retry: { maxAttempts: 3 } } }
services:
  ingress: { program: load-balancer, calls: frontend }
  frontend: { replicas: 3, concurrency: 8, serviceTime: 10ms, calls: [auth, catalog, checkout] }
  auth: { concurrency: 8, serviceTime: 5ms }
  catalog: { replicas: 2, concurrency: 8, serviceTime: 10ms, calls: redis }
  redis: { program: cache, ttl: 30s, calls: postgres }
  checkout: { replicas: 2, concurrency: 8, serviceTime: 20ms, calls: [payments, postgres] }
  payments: { concurrency: 8, serviceTime: 40ms }
  postgres: { concurrency: 4, serviceTime: 10ms }
faults:
  - { at: 8s, pause: postgres, for: 3s }
run: { until: 30s }
`;
