import { countLeading } from "../../../base/index.ts";
import type { Note } from "./progress.ts";

interface Change {
  readonly timeUs: number;
  readonly isOut: boolean;
}

/** Notes of a balancer on the nodes behind it: out, ejected or draining ones get no new requests. */
const HEALTH = /^(.+) (is out|is ejected|drains|is back)$/;

/** When a balancer gave nodes no requests, from its notes of kind `health`. */
export class TakenOut {
  /** By the name of the node, and then by balancer. */
  readonly #changes = new Map<string, Map<number, Change[]>>();

  add({ kind, text, node, timeUs }: Note): void {
    const [, name, what] = (kind === "health" && HEALTH.exec(text)) || [];
    if (name === undefined) return;
    const byBalancer = this.#changes.get(name) ?? new Map<number, Change[]>();
    this.#changes.set(name, byBalancer);
    const changes = byBalancer.get(node) ?? [];
    byBalancer.set(node, changes);
    changes.push({ timeUs, isOut: what !== "is back" });
  }

  /** Whether a balancer gives a node no requests at a time. */
  isOut(name: string, atUs: number): boolean {
    return Array.from(this.#changes.get(name)?.values() ?? []).some((changes) => {
      const count = countLeading(changes.length, (index) => changes[index]!.timeUs <= atUs);
      return changes[count - 1]?.isOut === true;
    });
  }
}
