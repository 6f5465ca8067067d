import { useEffect, useState } from "react";
import type { SweepRow, SweepSource } from "../../../experiments/index.ts";
import type { RunMoment } from "../../../scenario/index.ts";
import { startCrew } from "../../run/worker-pool/crew.ts";
import { goTo } from "../../shared/navigation/address.ts";
import type { SweptDocument } from "./use-document.ts";

/** The inputs needed to open one run of a sweep. */
export interface Opener {
  readonly document: SweptDocument;
  /** The scenario, extended with everything that the sweep measures. */
  readonly source: SweepSource;
}

interface Moments {
  /** Keyed by run index. */
  readonly moments: ReadonlyMap<number, RunMoment>;
  readonly open: (row: SweepRow) => void;
}

/** Debounce delay, since the user may move through several combinations quickly. */
const QUIET_MS = 200;

/**
 * Computes the time at which to open each run.
 *
 * @param measureName - Name of the displayed measure.
 */
export function useMoments({ document, source }: Opener, rows: readonly SweepRow[], about: string): Moments {
  const [found, setFound] = useState<{ of: string; moments: Moments["moments"] }>({
    of: "",
    moments: new Map(),
  });
  const of = JSON.stringify([about, rows.map(({ index }) => index)]);
  useEffect(() => {
    if (rows.length === 0) return;
    let crew: ReturnType<typeof startCrew> | undefined;
    const timer = setTimeout(() => {
      const own = (crew = startCrew(1));
      const moments = new Map<number, RunMoment>();
      own
        .doAll(
          rows,
          (api, row) => api.moment(source, row, about),
          (moment, { index }) => setFound({ of, moments: new Map(moments.set(index, moment)) }),
        )
        .catch(() => undefined)
        .finally(() => own.stop());
    }, QUIET_MS);
    return () => {
      clearTimeout(timer);
      crew?.stop();
    };
    // Depend on the contents of the array instead of its identity.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [of, source]);
  const moments = found.of === of ? found.moments : new Map<number, RunMoment>();
  return {
    moments,
    open: (row) => void openRun({ document, source }, row, about, moments.get(row.index)),
  };
}

async function openRun(
  { document, source }: Opener,
  row: SweepRow,
  about: string,
  known: RunMoment | undefined,
): Promise<void> {
  const moment = known ?? (await momentOf(source, row, about));
  goTo(await document.from.hashOf(row.set, row.seed, moment));
}

async function momentOf(source: SweepSource, row: SweepRow, about: string): Promise<RunMoment | undefined> {
  const crew = startCrew(1);
  const [moment] = await crew.doAll([row], (api, one) => api.moment(source, one, about)).catch(() => []);
  crew.stop();
  return moment;
}
