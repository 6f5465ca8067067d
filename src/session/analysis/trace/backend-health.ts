import { countLeading } from "../../../base/index.ts";
import type { Note } from "../../../runtime/index.ts";

interface Change {
  readonly timeUs: number;
  readonly isOut: boolean;
}

/**
 * Matches the trace notes in which a load balancer reports a backend's health, and captures the backend's name and the
 * change. The first three alternatives all mean that the backend has left the rotation.
 */
const HEALTH = /^(.+) (is marked unhealthy|is ejected|is draining|is back in rotation)$/;

/** Tracks when backends were out of a load balancer's rotation, based on its `health` notes. */
export class BackendHealthHistory {
  /** Keyed by backend name, then by load balancer. */
  readonly #changes = new Map<string, Map<number, Change[]>>();

  add({ kind, text, node, timeUs }: Note): void {
    const [, name, transition] = (kind === "health" && HEALTH.exec(text)) || [];
    if (name === undefined) return;
    const byBalancer = this.#changes.get(name) ?? new Map<number, Change[]>();
    this.#changes.set(name, byBalancer);
    const changes = byBalancer.get(node) ?? [];
    byBalancer.set(node, changes);
    changes.push({ timeUs, isOut: transition !== "is back in rotation" });
  }

  /** Returns whether any load balancer has the backend out of rotation at the given time. */
  isOut(name: string, atUs: number): boolean {
    return Array.from(this.#changes.get(name)?.values() ?? []).some((changes) => {
      const count = countLeading(changes.length, (index) => changes[index]!.timeUs <= atUs);
      return changes[count - 1]?.isOut === true;
    });
  }
}
