import { formatClientOperation, outcomeAt, type RunInfo, type Operation } from "../../../session/index.ts";

/** Maps the outcome names in the table to outcomes. */
const OUTCOMES: ReadonlyMap<string, ReturnType<typeof outcomeAt>> = new Map([
  ["ok", "ok"],
  ["fail", "fail"],
  ["info", "info"],
  ["unknown", "info"],
  ["waits", "open"],
]);

export interface OperationFilter {
  /**
   * The requested outcomes. They are matched separately because an operation's outcome depends on playback progress.
   */
  readonly outcomes: readonly ReturnType<typeof outcomeAt>[];
  /** Returns whether all other search words match the operation's client or request. */
  readonly isMatch: (operation: Operation) => boolean;
}

/** Builds a filter, or returns undefined for an empty search. */
export function operationFilter(info: RunInfo, search: string): OperationFilter | undefined {
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return undefined;
  const outcomes = words.flatMap((word) => OUTCOMES.get(word) ?? []);
  const others = words.filter((word) => !OUTCOMES.has(word));
  const clients = info.nodes.map(({ name }) => name.toLowerCase());
  const isMatch = (operation: Operation): boolean => {
    const text = formatClientOperation(operation, "open").toLowerCase();
    return others.every((word) => clients[operation.node] === word || text.includes(word));
  };
  return { outcomes, isMatch };
}
