/** The smallest run that can break: its clients ask again, and nothing holds them back. */
export const START = `lightcone: 1
title: My first storm
clients:
  people:
    nodes: 20
    rate: 200/s
    calls: orders
    policy: { timeout: 1s, retry: { attempts: 3 } }
services:
  orders:
    slots: 16
    work: "lognormal(41ms, 0.5)"
    room: 500
run: { until: 60s }
`;

export const START_FILE = "my-first-storm.yaml";
