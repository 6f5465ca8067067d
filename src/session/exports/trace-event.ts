import { NO_NODE } from "../../kernel/index.ts";

/**
 * Base thread IDs for the three tracks of a node in Perfetto. Thread IDs must be unique across processes, because
 * Perfetto names threads by ID.
 */
export const LANE = { events: 100_000, role: 200_000, lost: 300_000 } as const;

/** Returns a node's process ID. Process 1 represents the whole cluster. */
export function processOf(node: number): number {
  return node === NO_NODE ? 1 : node + 2;
}

export function line(fields: Readonly<Record<string, unknown>>): string {
  return `${JSON.stringify(fields)},\n`;
}

/** A line of a trace file and the event after which it is written. */
export interface SliceLine {
  readonly event: number;
  readonly text: string;
}
