/** Converts the names in traces to unique names that a scenario accepts. */
import { isReservedName } from "../../scenario/index.ts";

const MAX_LENGTH = 40;
const HTTP_METHOD = /^(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS)$/;

function sanitize(text: string, fallback: string): string {
  const name = text
    .normalize("NFKD")
    .replaceAll(/\p{M}/gu, "")
    .replaceAll(/[^\w]+/g, "-")
    .slice(0, MAX_LENGTH)
    .replaceAll(/^[-_]+|-+$/g, "");
  return /^[A-Za-z]/.test(name) ? name : name === "" ? fallback : `${fallback}-${name}`;
}

/** Returns the nth of a, b, …, z, ba, bb, …. A numeric suffix would look like the name of a node. */
const lettersOf = (index: number): string =>
  (index < 26 ? "" : lettersOf(Math.floor(index / 26))) + String.fromCharCode(97 + (index % 26));

/** Returns the system names that could produce a node name. For example, `a12` could belong to `a` or to `a1`. */
const stemsOf = (name: string): string[] =>
  Array.from(/\d*$/.exec(name)![0], (_, at) => name.slice(0, -1 - at));

export class Namespace {
  /** A phrase for each name that got a suffix, such as `db1 to db1-b`. */
  readonly renamed: string[] = [];
  readonly #names = new Set<string>();
  readonly #stems = new Set<string>();
  readonly #clashes = new Map<string, number>();

  /** Returns an unused name for a system or client group. It cannot clash with the nodes of another. */
  claimSystem(text: string): string {
    const isTaken = (name: string): boolean =>
      isReservedName(name) ||
      (name.endsWith("-controller") && this.#names.has(name.slice(0, -11))) ||
      this.#names.has(`${name}-controller`) ||
      this.#stems.has(name) ||
      stemsOf(name).some((stem) => this.#names.has(stem));
    const name = this.#claim(sanitize(text, "service"), isTaken);
    for (const stem of stemsOf(name)) this.#stems.add(stem);
    return name;
  }

  /** Returns an unused name for an endpoint, such as `get-orders-id` for `GET /orders/17`. */
  claimEndpoint(words: readonly string[]): string {
    const text = words.map((word) => (HTTP_METHOD.test(word) ? word.toLowerCase() : word)).join("-");
    return this.#claim(sanitize(text, "request"), (name) => name in Object.prototype);
  }

  #claim(wanted: string, isTaken: (name: string) => boolean): string {
    let name = wanted;
    while (this.#names.has(name) || isTaken(name)) {
      this.#clashes.set(wanted, (this.#clashes.get(wanted) ?? 0) + 1);
      name = `${wanted}-${lettersOf(this.#clashes.get(wanted)!)}`;
    }
    if (name !== wanted) this.renamed.push(`${wanted} to ${name}`);
    this.#names.add(name);
    return name;
  }
}
