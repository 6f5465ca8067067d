import { countBetween, formatNumber, groupDigits, sum, type RateCurve } from "../../base/index.ts";
import { meanUs, type Distribution } from "../../kernel/index.ts";
import { HISTORY_ENTRY_BYTES } from "../run/limits.ts";
import type { Scenario } from "../scenario.ts";
import { clientGroupsOf } from "../topology/systems.ts";

/** The settings of a client group that determine its number of operations. Rates are per microsecond. */
interface Load {
  readonly clients?: number | readonly string[];
  readonly rate?: number | RateCurve;
  readonly thinkTime?: Distribution;
  readonly from?: number;
  readonly until?: number;
  readonly maxOperations?: number;
}

/** The response time that is assumed for a closed loop. It is long, so that the load is rarely overestimated. */
const RESPONSE_US = 1_000_000;

/** From this many operations, a run takes several seconds. */
const LARGE_RUN_OPERATIONS = 250_000;

/** Returns a sentence that states the size of a run, or undefined if its load is too small to make it slow. */
export function describeLargeRun(scenario: Scenario): string | undefined {
  const operations = expectedOperations(scenario);
  if (!(operations >= LARGE_RUN_OPERATIONS && operations < Infinity)) return undefined;
  return `A full-size run is slow: it simulates about ${groupDigits(Number(operations.toPrecision(2)))} requests.`;
}

/** Warns if the history of the stated load cannot fit in the memory limit, so that the run would stop early. */
export function historySizeWarnings(scenario: Scenario): string[] {
  const { document, limits } = scenario;
  if (document.run.record === "metrics") return [];
  const operations = expectedOperations(scenario);
  const bytes = 2 * operations * HISTORY_ENTRY_BYTES;
  if (!(bytes > limits.memoryBytes)) return [];
  return [
    `The run will stop early: a history of about ${groupDigits(Math.round(operations))} operations needs ${megabytes(bytes)}, and \`run.limits.memory\` is ${megabytes(limits.memoryBytes)}. Set \`run.record: metrics\`, or raise the limit.`,
  ];
}

function megabytes(bytes: number): string {
  return `${formatNumber(bytes / 1e6)} MB`;
}

function expectedOperations({ document, untilUs }: Scenario): number {
  return sum(clientGroupsOf(document).map(({ workload }) => countOperations(workload, untilUs)));
}

function countOperations(load: Load, endUs: number): number {
  const { clients = 1, rate, thinkTime, from = 0, until = endUs, maxOperations = Infinity } = load;
  const count = typeof clients === "number" ? clients : clients.length;
  const perUs = rate ?? (thinkTime === undefined ? 0 : count / (meanUs(thinkTime) + RESPONSE_US));
  const curve: RateCurve = typeof perUs === "number" ? [[0, perUs]] : perUs;
  return Math.min(countBetween(curve, from, Math.min(until, endUs)), count * maxOperations);
}
