import type { NodeSpec } from "./node/node.ts";
import { DISCONNECT_REASONS, type DisconnectReason } from "./program/program.ts";

/**
 * Maps the names of messages, timers, disconnect reasons and transport events to the numeric `tag` of a trace record. Tag 0 means no
 * name.
 */
export class TagTable {
  readonly names: readonly string[];
  /**
   * For each node ID, the number (tag) that represents the program's first timer in trace records. The program's other
   * timers have consecutive tags.
   */
  readonly timerTags: readonly number[];
  /** The kinds of messages, and their tags at the same indexes. Comparing a few strings is faster than a `Map`. */
  readonly #kinds: string[] = [];
  readonly #kindTags: number[] = [];
  readonly #firstReason: number;

  constructor(nodes: readonly NodeSpec[], hasConnections: boolean) {
    const names: string[] = [""];
    const firstTimer = new Map<unknown, number>();
    const timerTags: number[] = [];
    for (const { program } of nodes) {
      if (!firstTimer.has(program)) {
        for (const kind of Object.keys(program.messages)) {
          if (this.#kinds.includes(kind)) continue;
          this.#kinds.push(kind);
          this.#kindTags.push(names.push(kind) - 1);
        }
        firstTimer.set(program, names.length);
        names.push(...program.timers);
      }
      timerTags.push(firstTimer.get(program)!);
    }
    this.#firstReason = names.length;
    if (hasConnections) names.push(...DISCONNECT_REASONS, "handshake", "round-trip");
    this.names = names;
    this.timerTags = timerTags;
  }

  ofReason(reason: DisconnectReason): number {
    return this.#firstReason + DISCONNECT_REASONS.indexOf(reason);
  }

  /** Returns the tag of a message kind, or 0 if no program declares it. */
  ofMessage(kind: string): number {
    const kinds = this.#kinds;
    for (let index = 0; index < kinds.length; index++)
      if (kinds[index] === kind) return this.#kindTags[index]!;
    return 0;
  }
}
