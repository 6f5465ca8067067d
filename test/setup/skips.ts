/** Options for `describe` and `test` that skip tests whose dependency is missing. `npm test` lists them by name under the reason. */
import { corporaFolder } from "./corpora.ts";
import { formatMissing, isCi, type Program } from "./programs.ts";

declare module "vitest" {
  export interface TaskMeta {
    skipReason?: string;
  }
}

export interface SkipOptions {
  readonly skip?: boolean;
  readonly meta?: { readonly skipReason: string };
}

/**
 * Returns options that skip a test if a program is missing.
 *
 * @param found - The result of the program's `find`.
 * @throws Error if the program is missing in CI.
 */
export function needs(program: Program, found: unknown): SkipOptions {
  if (found !== undefined && found !== null) return {};
  if (isCi) throw new Error(formatMissing(program));
  return { skip: true, meta: { skipReason: formatMissing(program) } };
}

/** Options that skip a test if the corpora are missing. The corpora are optional even in CI. */
export const needsCorpora: SkipOptions =
  corporaFolder === undefined
    ? {
        skip: true,
        meta: {
          skipReason:
            "the third-party corpora are missing: set LIGHTCONE_CORPORA to their folder (see docs/testing.md)",
        },
      }
    : {};
