import { countLeading } from "../../base/index.ts";
import type { Context, NodeId } from "../../runtime/index.ts";
import { createRing, pointOf, RING_POINTS, walkRing } from "../ring-points.ts";
import { includes, listOf, MEMBERS, totalOf, type Pool } from "./pool.ts";

/** A consistent hash ring (Karger et al. 1997). Its tables are built on first use and never change. */
export class HashRing {
  readonly #names: readonly string[];
  /** The points of all backends, packed with their indexes, in ascending order. */
  #all: Float64Array | undefined;
  /** The points of each backend, in ascending order. */
  readonly #byBackend = new Map<number, Uint32Array>();

  constructor(names: readonly string[]) {
    this.#names = names;
  }

  /** Returns the member of a pool that owns the first point at or after `point`. The pool must have a member. */
  lookup(point: number, pool: Pool): number {
    // A walk along the ring takes backends / members steps on average, so with few members, search each one's points.
    const members = totalOf(pool, MEMBERS);
    const isSparse = members * members < this.#names.length;
    return isSparse ? this.#nearest(point, listOf(pool, MEMBERS)) : this.#walk(point, pool);
  }

  /** Returns the members of a pool that would lose keys to a backend if it joined. The pool must have a member. */
  successorsOf(backend: number, pool: Pool): number[] {
    return Array.from(this.#pointsOf(backend), (point) => this.lookup(point, pool));
  }

  #walk(point: number, pool: Pool): number {
    this.#all ??= createRing(this.#names);
    return walkRing(this.#all, point, (backend) => includes(pool, MEMBERS, backend));
  }

  #nearest(point: number, backends: readonly number[]): number {
    const distances = backends.map((backend) => {
      const points = this.#pointsOf(backend);
      const next = countLeading(RING_POINTS, (at) => points[at]! < point);
      return (points[next % RING_POINTS]! - point) >>> 0;
    });
    return backends[distances.indexOf(Math.min(...distances))]!;
  }

  #pointsOf(backend: number): Uint32Array {
    let points = this.#byBackend.get(backend);
    if (points === undefined) {
      points = new Uint32Array(RING_POINTS).map((_, at) => pointOf(this.#names[backend]!, at)).sort();
      this.#byBackend.set(backend, points);
    }
    return points;
  }
}

/** A ring depends only on the names of its nodes, so all load balancers share it and checkpoints leave it out. */
const rings = new WeakMap<readonly NodeId[], HashRing>();

/** Returns the ring of a system's nodes. */
export function ringOf(system: string, ctx: Context): HashRing {
  const nodes = ctx.resolve(system);
  let ring = rings.get(nodes);
  if (ring === undefined) rings.set(nodes, (ring = new HashRing(nodes.map((node) => ctx.nameOf(node)))));
  return ring;
}
