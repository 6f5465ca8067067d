import { inflateRawSync } from "node:zlib";
import type { Page } from "playwright-core";
import { ENGINE } from "../../src/scenario/index.ts";
import { DEFAULT_SAVED_VIEW } from "../../src/ui/run/link/link-state.ts";
import { linkHash } from "../../src/ui/run/link/write-link.ts";
import { until } from "./lab-steps.ts";

/** The address of a run that has its whole document with it, at a time: a shorter way than a file that is given to an open page. */
export function documentAddress(file: string, text: string, timeUs = 0): Promise<string> {
  const alone = { lightcone: "run", version: 1, engine: ENGINE, set: [], branches: [], shown: 0 } as const;
  const place = { timeUs, selection: { kind: "none" }, view: DEFAULT_SAVED_VIEW } as const;
  return linkHash({ run: { ...alone, file, text, seed: "1" }, place }, undefined);
}

/** What an address of an edited run holds. */
export interface Packed {
  link: number;
  run: { engine: string; text?: string; branches: unknown[]; shown: number; fingerprint?: string };
  place: { event?: number; selection: unknown; view: { tab: string }; compared?: number; stateHash?: string };
}

export const unpack = (hash: string): Packed =>
  JSON.parse(inflateRawSync(Buffer.from(hash.slice("#/x/".length), "base64url")).toString()) as Packed;

export const fragment = (page: Page): string => new URL(page.url()).hash;

/**
 * Waits until the page's address holds an edited run of which something is true: it follows an edit, and a reload before
 * that leads to the run as it was.
 */
export async function addressHolds(
  page: Page,
  what: string,
  holds: (packed: Packed) => boolean | Promise<boolean>,
): Promise<void> {
  await until(`the address holds ${what}`, async () => {
    const hash = fragment(page);
    return hash.startsWith("#/x/") && holds(unpack(hash));
  });
}

/** Whether the last change of the shown branch, or its document, has a word. */
export function saysShown({ run }: Packed, word: string): boolean {
  return JSON.stringify(run.branches[run.shown - 1] ?? run.text).includes(word);
}
