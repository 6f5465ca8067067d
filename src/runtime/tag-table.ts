import type { NodeSpec } from "./node/node.ts";
import { DISCONNECT_REASONS, type DisconnectReason } from "./program/program.ts";

/** Numbers for the names of messages, timers and ends of connections: what a record's `tag` indexes. 0 is no name. */
export class TagTable {
  readonly names: readonly string[];
  /** The first tag of each node's timers, by node. */
  readonly timerTags: readonly number[];
  readonly #tagOf = new Map<string, number>();
  /** The kind asked for last and its tag: a broadcast looks it up once. */
  #lastKind = "";
  #lastTag = 0;
  readonly #firstReason: number;

  constructor(nodes: readonly NodeSpec[], hasConnections: boolean) {
    const names: string[] = [""];
    const firstTimer = new Map<unknown, number>();
    const timerTags: number[] = [];
    for (const { program } of nodes) {
      for (const kind of Object.keys(program.messages)) {
        if (!this.#tagOf.has(kind)) this.#tagOf.set(kind, names.push(kind) - 1);
      }
      if (!firstTimer.has(program)) {
        firstTimer.set(program, names.length);
        names.push(...program.timers);
      }
      timerTags.push(firstTimer.get(program)!);
    }
    this.#firstReason = names.length;
    if (hasConnections) names.push(...DISCONNECT_REASONS);
    this.names = names;
    this.timerTags = timerTags;
  }

  ofReason(reason: DisconnectReason): number {
    return this.#firstReason + DISCONNECT_REASONS.indexOf(reason);
  }

  /** The tag of a kind of message; 0 for one that no program declares. */
  ofMessage(kind: string): number {
    if (kind !== this.#lastKind) {
      this.#lastKind = kind;
      this.#lastTag = this.#tagOf.get(kind) ?? 0;
    }
    return this.#lastTag;
  }
}
