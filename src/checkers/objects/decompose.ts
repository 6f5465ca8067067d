import { countLeading } from "../../base/index.ts";
import type { Versions } from "./versions.ts";

/** The writes to one key, indexed by the string that they write. */
export interface WritesByText {
  readonly bases: ReadonlyMap<string, readonly number[]>;
  readonly appends: ReadonlyMap<string, readonly number[]>;
  readonly initial: string;
}

/**
 * Limits on the search for the sequences of writes that could have produced a string that was read. The search gives up
 * after finding `MAX_DECOMPOSITIONS` sequences or taking `MAX_STEPS` steps.
 */
export const MAX_DECOMPOSITIONS = 16;
const MAX_STEPS = 20_000;

/**
 * Decomposes the strings read from one key into a base (the initial string or a put) and a sequence of appends. A
 * unique decomposition identifies exactly which writes the read observed, and in what order.
 */
export class Decomposer {
  readonly #versions: Versions;
  readonly #texts: WritesByText;
  readonly #key: number;
  readonly #cache = new Map<string, readonly number[] | undefined>();
  /** The distinct lengths of the appended strings, used to look up candidate substrings. */
  readonly #lengths: readonly number[];
  /**
   * Whether no written string is a duplicate or prefix of another. When this is true, greedy matching finds the only
   * decomposition.
   */
  readonly #isPrefixFree: boolean;
  /**
   * The last string that was split into writes. Its split is cached because the next read usually returns the same
   * string with more appended.
   *
   * For example, if "abc" came from put "ab" and append "c", then `#ends` is [2, 3] and `#pieceVersions` holds the IDs
   * of the values "ab" and "abc".
   */
  #last = "";
  readonly #ends: number[] = [];
  readonly #pieceVersions: number[] = [];

  constructor(versions: Versions, key: number, texts: WritesByText) {
    this.#versions = versions;
    this.#texts = texts;
    this.#key = key;
    const lengths = new Set(Array.from(texts.appends.keys(), (text) => text.length));
    this.#lengths = Array.from(lengths).sort((a, b) => a - b);
    this.#isPrefixFree = texts.appends.size > 0 && isPrefixFree(texts);
  }

  /**
   * Finds the sequences of writes that could have produced `text`. For example, "ab" could come from put "ab", or from
   * put "a" followed by append "b".
   *
   * @returns One ID from `Versions` per sequence, with the writes that were invoked earlier listed first. The list is
   *   empty if no sequence produces `text`. Undefined if the search exceeds its limits.
   */
  versionsOf(text: string): readonly number[] | undefined {
    if (!this.#cache.has(text)) this.#cache.set(text, this.#find(text));
    return this.#cache.get(text);
  }

  #find(text: string): readonly number[] | undefined {
    if (this.#texts.appends.size === 0) return this.#whole(text);
    return this.#isPrefixFree ? this.#decomposeGreedily(text) : this.#decomposeExhaustively(text);
  }

  #whole(text: string): readonly number[] {
    const written = (this.#texts.bases.get(text) ?? []).map((write) => this.#versions.base(write));
    return text === this.#texts.initial ? [this.#versions.initial(this.#key), ...written] : written;
  }

  #starts(text: string): [version: number, length: number][] {
    const { bases, initial } = this.#texts;
    const starts: [number, number][] = [];
    if (text.startsWith(initial)) starts.push([this.#versions.initial(this.#key), initial.length]);
    for (const [base, writes] of bases) {
      if (!text.startsWith(base)) continue;
      for (const write of writes) starts.push([this.#versions.base(write), base.length]);
    }
    return starts;
  }

  #steps(text: string, at: number): [write: number, length: number][] {
    const steps: [number, number][] = [];
    for (const length of this.#lengths) {
      if (at + length > text.length) break;
      const writes = this.#texts.appends.get(text.slice(at, at + length)) ?? [];
      for (const write of writes) steps.push([write, length]);
    }
    return steps;
  }

  /**
   * Splits `text` into the writes that produced it, matching from left to right without backtracking. This works only
   * if no written string is a prefix of another, so that at most one write matches at each position. The part that
   * `text` shares with the previous call's string is not matched again.
   */
  #decomposeGreedily(text: string): readonly number[] {
    const ends = this.#ends;
    const common = countLeading(ends.length, (index) => text.startsWith(this.#last.slice(0, ends[index])));
    // `common` counts the leading writes that `text` shares with the previous string, which need not be matched again.
    // An empty initial value does not count on its own. Every string starts with "", but `text` may have come from a
    // put instead, so match it from the beginning.
    const shared = common === 1 && ends[0] === 0 ? 0 : common;
    ends.length = this.#pieceVersions.length = shared;
    this.#last = text;
    if (shared === 0) {
      const start = this.#starts(text).at(-1);
      if (start === undefined) return [];
      this.#pushPiece(start[0], start[1]);
    }
    while (ends.at(-1)! < text.length) {
      const version = this.#pieceVersions.at(-1)!;
      const step = this.#steps(text, ends.at(-1)!)[0];
      if (step === undefined || this.#versions.contains(version, step[0])) return [];
      this.#pushPiece(this.#versions.append(version, step[0]), ends.at(-1)! + step[1]);
    }
    return [this.#pieceVersions.at(-1)!];
  }

  #pushPiece(version: number, end: number): void {
    this.#ends.push(end);
    this.#pieceVersions.push(version);
  }

  /**
   * Finds, by backtracking, all sequences of distinct writes that produce `text`. A sequence is a put (or the initial
   * value) followed by appends. Returns each sequence's ID in `Versions`, or undefined if the search reaches
   * `MAX_STEPS` or `MAX_DECOMPOSITIONS`.
   */
  #decomposeExhaustively(text: string): readonly number[] | undefined {
    const found: number[] = [];
    let steps = 0;
    const visit = (version: number, at: number): void => {
      if (++steps > MAX_STEPS || found.length >= MAX_DECOMPOSITIONS) return;
      if (at === text.length) found.push(version);
      for (const [write, length] of this.#steps(text, at)) {
        if (!this.#versions.contains(version, write))
          visit(this.#versions.append(version, write), at + length);
      }
    };
    for (const [version, length] of this.#starts(text)) visit(version, length);
    return steps > MAX_STEPS || found.length >= MAX_DECOMPOSITIONS ? undefined : found;
  }
}

function isPrefixFree({ bases, appends, initial }: WritesByText): boolean {
  const all = [...bases, ...appends];
  if (all.some(([text, writes]) => writes.length > 1 || text === initial)) return false;
  const sorted = all.map(([text]) => text).sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
  return sorted.every((text, index) => sorted[index + 1]?.startsWith(text) !== true);
}
