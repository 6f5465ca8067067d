/** The cost of a month at the rates of a run, from the scenario's `prices`. See docs/cost.md. */
import { assert } from "../../base/index.ts";
import type { Node, NodeId, NodePrices, NodeUsage, Note } from "../../runtime/index.ts";
import type { Metric, RunView } from "./metric.ts";
import { requestsOf } from "./requests.ts";

/** The average month, as in the price calculators of cloud providers. */
const HOURS_PER_MONTH = 730;
const US_PER_MONTH = HOURS_PER_MONTH * 3_600e6;

const COMMON = { unit: "", hasWindow: true, needsPrices: true } as const;

const PARTS: readonly (readonly [name: string, description: string, perMonth: (view: RunView) => number])[] =
  [
    [
      "replica-cost",
      "The part of `cost` for replica hours. A crashed replica is billed, and a spare is billed once it has started.",
      (view) => provisionedCost(view, ({ perHour }) => perHour * HOURS_PER_MONTH),
    ],
    [
      "request-cost",
      "The part of `cost` for the requests that systems receive, including retries and rejected requests.",
      (view) => usageCost(view, ({ requests }, { perRequest }) => requests * perRequest),
    ],
    [
      "storage-cost",
      "The part of `cost` for the `disk.size` of each billed replica.",
      (view) => provisionedCost(view, ({ storagePerMonth }) => storagePerMonth),
    ],
    [
      "traffic-cost",
      "The part of `cost` for the bytes sent between zones and between regions.",
      (view) =>
        usageCost(
          view,
          ({ zone, region }, prices) => zone * prices.perCrossZoneByte + region * prices.perCrossRegionByte,
        ),
    ],
  ];

export const costMetrics: readonly Metric[] = [
  monthly(
    "cost",
    "Cost of a month of 730 hours at the rates of the run, in the currency of `prices`. See [Cost](cost.md).",
    totalCost,
  ),
  ...PARTS.map((part) => monthly(...part)),
  {
    ...COMMON,
    name: "cost-per-million-requests",
    description: "The `cost` of a million successful client requests, as counted by `goodput`.",
    compute: (view) =>
      perMillion(view, requestsOf(view, "endUs").filter(({ isSuccess }) => isSuccess).length),
    fromCounts: ({ requests }, _, view) => perMillion(view(), requests.completed),
    whyNone: () => "no request succeeded",
  },
];

/** The relative difference between the cost of the final replicas and the mean, above which a cost is not steady. */
const MAX_COST_DRIFT = 0.05;

/** Describes a change in the number of replicas because of which a month would cost more or less than the run suggests. */
export function findCostDrift(view: RunView): string | undefined {
  const priceOf = ({ perHour, storagePerMonth }: NodePrices): number =>
    perHour * HOURS_PER_MONTH + storagePerMonth;
  const [mean, last] = [view.fromUs, view.untilUs - 1].map((fromUs) =>
    provisionedCost({ ...view, fromUs }, priceOf),
  );
  if (Math.abs(last! - mean!) <= MAX_COST_DRIFT * mean!) return undefined;
  return `the replicas at the end cost ${last!.toFixed(2)} per month, but the mean is ${mean!.toFixed(2)}`;
}

/** Returns whether the load cannot change a monthly cost, because nothing scales and nothing is billed by use. */
export function isFixedCost(view: RunView): boolean {
  const isBilledByUse = view.cluster.spec.billing!.prices.some(
    (prices, id) =>
      prices !== undefined &&
      isSelected(id, prices, view) &&
      prices.perRequest + prices.perCrossZoneByte + prices.perCrossRegionByte > 0,
  );
  return !isBilledByUse && view.cluster.nodes.every(({ spec }) => spec.slot === undefined);
}

function monthly(name: string, description: string, perMonth: (view: RunView) => number): Metric {
  const compute = (view: RunView): number | null => (spanOf(view) > 0 ? perMonth(view) : null);
  return { ...COMMON, name, description, scope: "replicas", compute };
}

function totalCost(view: RunView): number {
  return PARTS.reduce((sum, [, , perMonth]) => sum + perMonth(view), 0);
}

function perMillion(view: RunView, requests: number): number | null {
  return requests > 0 && spanOf(view) > 0
    ? (((totalCost(view) * spanOf(view)) / US_PER_MONTH) * 1e6) / requests
    : null;
}

function spanOf({ fromUs, untilUs }: RunView): number {
  return untilUs - fromUs;
}

function isSelected(id: NodeId, { parent = id }: NodePrices, { replicas }: RunView): boolean {
  return replicas === undefined || replicas.has(id) || replicas.has(parent);
}

function usageCost(view: RunView, costOf: (usage: NodeUsage, prices: NodePrices) => number): number {
  const { cluster, part } = view;
  const byNode = cluster.recorder.usage?.usageIn({ fromUs: part?.fromUs ?? 0, toUs: part?.toUs ?? Infinity });
  assert(byNode !== undefined, "the time span of a cost metric must be requested before the run starts");
  let sum = 0;
  for (const [id, usage] of byNode) {
    const prices = cluster.spec.billing!.prices[id];
    if (prices !== undefined && isSelected(id, prices, view)) sum += costOf(usage, prices);
  }
  return (sum * US_PER_MONTH) / spanOf(view);
}

/** Sums a monthly price over the selected replicas, each weighted by the fraction of the time span in which it exists. */
function provisionedCost(view: RunView, priceOf: (prices: NodePrices) => number): number {
  const { cluster, fromUs, untilUs } = view;
  const changes = (view.whole ?? view).notes.filter(({ kind }) => kind === "replica" || kind === "status");
  const notesOf = Map.groupBy(changes, ({ node }) => node);
  return cluster.spec.billing!.prices.reduce((sum, prices, id) => {
    if (prices === undefined || !isSelected(id, prices, view)) return sum;
    const node = cluster.nodes[id]!;
    let billedUs = 0;
    for (const life of lifetimesOf(node, notesOf.get(id) ?? []))
      for (const use of node.inUse ?? [life])
        billedUs += Math.max(
          0,
          Math.min(life.toUs, use.toUs, untilUs) - Math.max(life.fromUs, use.fromUs, fromUs),
        );
    return sum + priceOf(prices) * (billedUs / spanOf(view));
  }, 0);
}

/** Returns the periods from the creation of each replica on a node to its deletion. A spare is created when it starts. */
function lifetimesOf({ spec }: Node, notes: readonly Note[]): { fromUs: number; toUs: number }[] {
  if (spec.slot === undefined) {
    const fromUs = spec.isSpare ? notes.find(({ text }) => text === "up")?.timeUs : 0;
    return fromUs === undefined ? [] : [{ fromUs, toUs: Infinity }];
  }
  const periods = spec.slot.isInitial ? [{ fromUs: 0, toUs: Infinity }] : [];
  for (const { kind, text, timeUs } of notes) {
    if (kind !== "replica") continue;
    const exists = periods.at(-1)?.toUs === Infinity;
    if (exists && text === "gone") periods.at(-1)!.toUs = timeUs;
    else if (!exists && text !== "gone") periods.push({ fromUs: timeUs, toUs: Infinity });
  }
  return periods;
}
