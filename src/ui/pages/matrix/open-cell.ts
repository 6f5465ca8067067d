import type { MatrixCell } from "../../../experiments/index.ts";
import { DEFAULT_SAVED_VIEW } from "../../run/link/link-state.ts";
import { linkHash } from "../../run/link/write-link.ts";

/** Returns the URL fragment that opens a cell's run at its most informative time. */
export function cellHash({
  store,
  fault,
  engine,
  text,
  seed,
  fingerprint,
  momentUs,
}: MatrixCell): Promise<string> {
  return linkHash(
    {
      run: {
        lightcone: "run",
        version: 1,
        engine,
        file: `${store}-${fault}.yaml`,
        text,
        seed,
        set: [],
        branches: [],
        shown: 0,
        fingerprint,
      },
      place: { timeUs: momentUs, selection: { kind: "none" }, view: DEFAULT_SAVED_VIEW },
    },
    undefined,
  );
}
