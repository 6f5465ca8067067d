import type { Message, NodeId } from "../../runtime/index.ts";
import type { NodeEvent } from "./node-event.ts";
import { valueKey } from "./value-key.ts";

/** Interns events. An in-flight message is identified by the ID of its delivery event. */
export class Events {
  readonly all: NodeEvent[] = [];
  readonly #numbers = new Map<string, number>();

  /** Returns the ID of an event. `key` identifies it among events of the same kind. */
  numberOf(event: NodeEvent, key: string): number {
    const name = `${event.do} ${key}`;
    const known = this.#numbers.get(name);
    if (known !== undefined) return known;
    this.#numbers.set(name, this.all.length);
    return this.all.push(event) - 1;
  }

  ofMessage(from: NodeId, to: NodeId, message: Message): number {
    return this.numberOf({ do: "deliver", from, to, message }, `${from} ${to} ${valueKey(message)}`);
  }
}
