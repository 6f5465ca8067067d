/** The smallest run that can break: its clients ask again, and nothing holds them back. */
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
