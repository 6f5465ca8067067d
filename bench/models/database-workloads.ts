import type { Draw } from "../../test/checkers/random-history.ts";
import type { Step, Workload } from "./database.ts";

/** The key distribution. `hotspot` sends 80% of accesses to 20% of the keys. */
export type Popularity = "uniform" | "zipfian" | "hotspot";

export interface MixedShape {
  readonly keys: number;
  readonly steps: number;
  /** Percentage of steps that are reads. The rest are blind writes. */
  readonly reads: number;
  readonly popularity: Popularity;
}

const RESOLUTION = 1 << 24;

/** Creates the parametric workload of PolySI (Huang et al., VLDB 2023): reads and blind writes of single keys. */
export function mixed({ keys, steps, reads, popularity }: MixedShape): Workload {
  const drawKey = createKeyDraw(keys, popularity);
  return (draw) =>
    Array.from({ length: steps }, (): Step => [draw(100) < reads ? "read" : "write", `k${drawKey(draw)}`]);
}

function createKeyDraw(keys: number, popularity: Popularity): (draw: Draw) => number {
  if (popularity === "uniform") return (draw) => draw(keys);
  const hotKeys = Math.ceil(keys / 5);
  if (popularity === "hotspot")
    return (draw) => (draw(5) > 0 ? draw(hotKeys) : hotKeys + draw(Math.max(1, keys - hotKeys)));
  const cumulativeWeights: number[] = [];
  let sum = 0;
  for (let key = 1; key <= keys; key++) cumulativeWeights.push((sum += 1 / key));
  return (draw) => {
    const wanted = (draw(RESOLUTION) / RESOLUTION) * sum;
    let [low, high] = [0, keys - 1];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (cumulativeWeights[middle]! > wanted) high = middle;
      else low = middle + 1;
    }
    return low;
  };
}

/** Orders, payments and questions about them in the manner of "TPC-C": nearly all that is written was read before. */
export function orders(warehouses: number): Workload {
  let order = 0;
  return (draw) => {
    const warehouse = `w${draw(warehouses)}`;
    const district = `${warehouse}-d${draw(10)}`;
    const customer = `${district}-c${draw(30)}`;
    const items = Array.from({ length: 5 + draw(6) }, () => `${warehouse}-s${draw(1000)}`);
    const roll = draw(100);
    if (roll < 45)
      return [
        ["read", warehouse],
        ["update", district],
        ["read", customer],
        ["write", `o${++order}`],
        ...[...new Set(items)].map((item): Step => ["update", item]),
      ];
    if (roll < 88)
      return [
        ["update", warehouse],
        ["update", district],
        ["update", customer],
      ];
    if (roll < 92)
      return [
        ["read", customer],
        ["read", `o${1 + draw(order + 1)}`],
      ];
    if (roll < 96)
      return [
        ["update", `o${1 + draw(order + 1)}`],
        ["update", customer],
      ];
    return [["read", district], ...items.map((item): Step => ["read", item])];
  };
}

/** Creates a workload of bids, comments and new listings, modeled on the RUBiS auction benchmark. */
export function auctions(items: number, users: number): Workload {
  let fresh = 0;
  return (draw) => {
    const item = `i${draw(items)}`;
    const user = `u${draw(users)}`;
    const roll = draw(100);
    if (roll < 30)
      return [
        ["read", item],
        ["read", user],
      ];
    if (roll < 60)
      return [
        ["read", user],
        ["update", item],
        ["write", `b${++fresh}`],
      ];
    if (roll < 80)
      return [
        ["read", item],
        ["update", `u${draw(users)}`],
        ["write", `c${++fresh}`],
      ];
    if (roll < 90)
      return [
        ["write", `n${++fresh}`],
        ["update", user],
      ];
    return [["write", user]];
  };
}

/** Creates a Twitter-like workload of posts, follows and timeline reads. */
export function posts(users: number): Workload {
  const last = new Map<number, number>();
  return (draw) => {
    const user = draw(users);
    const roll = draw(100);
    const post = last.get(user) ?? 0;
    if (roll < 40) {
      last.set(user, post + 1);
      return [
        ["update", `last${user}`],
        ["write", `post${user}-${post + 1}`],
      ];
    }
    if (roll < 60)
      return [
        ["update", `follows${user}`],
        ["update", `followers${draw(users)}`],
      ];
    const others = Array.from({ length: 5 }, () => draw(users));
    return [
      ["read", `follows${user}`],
      ...others.flatMap((other): Step[] => [
        ["read", `last${other}`],
        ["read", `post${other}-${last.get(other) ?? 0}`],
      ]),
    ];
  };
}
