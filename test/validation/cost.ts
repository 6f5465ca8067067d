/** Cost, compared with arithmetic: with random routing, (zones − 1) / zones of the calls cross zones. */
import type { Published } from "./published.ts";
import { toPublished } from "./queues.ts";

function monthlyCost(
  what: string,
  set: Readonly<Record<string, string>>,
  [replicas, traffic, perMillion]: readonly [number, number, number],
): Published {
  const { sweep, ...published } = toPublished({
    what,
    source: "arithmetic",
    services: "",
    clients: "",
    runs: 20,
    figures: [
      { metric: "replica-cost", expected: replicas, within: "0.001%" },
      { metric: "traffic-cost", expected: traffic, within: "1%" },
      { metric: "cost-per-million-requests", expected: perMillion, within: "1%" },
    ],
  });
  const own = [...Object.entries(set), ["claims", "[]"] as const];
  return { ...published, sweep: { ...sweep, file: "scenarios/validation/cost.yaml", set: own } };
}

export const cost: readonly Published[] = [
  monthlyCost("cost of 6 replicas in 3 zones, 1,000/s of 10 kB", {}, [438, 350.4, 0.3]),
  // 12 · 730 · 0.25, and 1/2 · 500/s · 40 kB · 2,628,000 s · 0.01 per GB, for 1,314 million requests.
  monthlyCost(
    "cost of 12 replicas in 2 zones, 500/s of 40 kB",
    {
      prices: "{ replicaHour: 0.25, crossZoneGB: 0.01 }",
      "services.web.replicas": "4",
      "services.web.zones": "[a, b]",
      "services.catalog.replicas": "8",
      "services.catalog.zones": "[a, b]",
      "services.catalog.endpoints.lookup.responseSize": "39kB",
      "clients.users.rate": "500/s",
    },
    [2_190, 262.8, 1.8667],
  ),
];
