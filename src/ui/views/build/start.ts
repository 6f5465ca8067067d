/**
 * The builder's initial scenario: a minimal system that can suffer a retry storm, because nothing throttles its
 * clients' retries.
 */
export const START = `lightcone: 2
title: My first storm
clients:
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
run: { until: 60s }
`;

export const START_FILE = "my-first-storm.yaml";
