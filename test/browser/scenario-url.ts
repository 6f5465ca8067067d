import { inflateRawSync } from "node:zlib";
import type { Page } from "playwright-core";
import { ENGINE } from "../../src/scenario/index.ts";
import { DEFAULT_SAVED_VIEW } from "../../src/ui/run/link/link-state.ts";
import { linkHash } from "../../src/ui/run/link/write-link.ts";
import { until } from "./run-page-steps.ts";

/**
 * Returns a URL that embeds a whole scenario and a playhead time. This is faster than loading a file into an open page.
 */
export function scenarioUrl(file: string, text: string, timeUs = 0): Promise<string> {
  const alone = { lightcone: "run", version: 1, engine: ENGINE, set: [], branches: [], shown: 0 } as const;
  const position = { timeUs, selection: { kind: "none" }, view: DEFAULT_SAVED_VIEW } as const;
  return linkHash({ run: { ...alone, file, text, seed: "1" }, position }, undefined);
}

/** The decoded contents of the URL of an edited run. */
export interface Packed {
  link: number;
  run: { engine: string; text?: string; branches: unknown[]; shown: number; fingerprint?: string };
  position: {
    event?: number;
    selection: unknown;
    view: { tab: string };
    compared?: number;
    stateHash?: string;
  };
}

export const unpack = (hash: string): Packed =>
  JSON.parse(inflateRawSync(Buffer.from(hash.slice("#/x/".length), "base64url")).toString()) as Packed;

export const fragment = (page: Page): string => new URL(page.url()).hash;

/**
 * Waits until the page's URL encodes an edited run that satisfies a predicate. The URL lags behind an edit, so an
 * earlier reload would restore the previous run.
 */
export async function waitForUrlState(
  page: Page,
  what: string,
  holds: (packed: Packed) => boolean | Promise<boolean>,
): Promise<void> {
  await until(`the address holds ${what}`, async () => {
    const hash = fragment(page);
    return hash.startsWith("#/x/") && holds(unpack(hash));
  });
}

/** Returns whether the current branch, or the scenario text if there is no branch, contains `word`. */
export function shownBranchIncludes({ run }: Packed, word: string): boolean {
  return JSON.stringify(run.branches[run.shown - 1] ?? run.text).includes(word);
}
