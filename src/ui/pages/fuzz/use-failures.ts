import { useEffect, useRef, useState } from "react";
import { formatInputError, type InputError, type Result } from "../../../base/index.ts";
import type { FuzzResult, SearchedDocument } from "../../../experiments/index.ts";
import { startCrew } from "../../run/worker-pool/crew.ts";
import { runSource, type DocumentAddress, type RunSource } from "../../run/worker-pool/run-source.ts";
import { demandsOf, searchFailures } from "./search-failures.ts";

/** Wall-clock duration of a search. */
export const SEARCH_MS = 60_000;

export interface FailureSearch {
  readonly phase: "running" | "done" | "failed";
  readonly from?: RunSource;
  readonly document?: SearchedDocument;
  readonly found?: FuzzResult;
  /** Elapsed wall-clock time. */
  readonly spentMs: number;
  readonly error?: string;
}

const START: FailureSearch = { phase: "running", spentMs: 0 };

/** The last search that found a failure, cached for when the user navigates back from that failure. */
let last: { readonly of: string; readonly round: number; readonly search: FailureSearch } | undefined;

interface Failures extends FailureSearch {
  /** Sequence number of the search, also used as its seed. */
  readonly round: number;
  readonly stop: () => void;
  /** Starts the next search. */
  readonly again: () => void;
}

/** Fuzzes the scenario identified by the URL for one minute. */
export function useFailures(address: DocumentAddress): Failures {
  const of = JSON.stringify(address);
  const [known] = useState(() => (last?.of === of ? last : undefined));
  const [round, setRound] = useState(known?.round ?? 1);
  const [search, setSearch] = useState(known?.search ?? START);
  const stop = useRef<() => void>(() => undefined);
  useEffect(() => {
    if ((search.found?.failures.length ?? 0) > 0) last = { of, round, search: { ...search, phase: "done" } };
  }, [of, round, search]);
  useEffect(() => {
    if (round === known?.round) return;
    const crew = startCrew();
    const startMs = performance.now();
    let isOver = false;
    const tell = (news: Partial<FailureSearch>): void => {
      if (!isOver) setSearch((before) => ({ ...before, ...news, spentMs: performance.now() - startMs }));
    };
    const end = (phase: FailureSearch["phase"], error?: string): void => {
      tell({ phase, ...(error === undefined ? {} : { error }) });
      isOver = true;
      clearInterval(clock);
      crew.stop();
    };
    const clock = setInterval(() => {
      if (performance.now() - startMs > SEARCH_MS) end("done");
      else tell({});
    }, 500);
    stop.current = () => end("done");
    const run = async (): Promise<void> => {
      const from = await runSource(address);
      if (!from.ok) throw new Error(from.error);
      tell({ from: from.value });
      const [read] = await crew.doAll(
        [from.value.source],
        async (api, source): Promise<Result<SearchedDocument, readonly InputError[]>> => api.subject(source),
      );
      if (read?.ok !== true) throw new Error(read?.error.map(formatInputError).join("\n"));
      tell({ document: read.value });
      if (demandsOf(read.value.subject).length === 0) return end("done");
      await searchFailures(
        crew,
        read.value.subject,
        String(round),
        () => isOver,
        (found) => tell({ found }),
      );
    };
    run().catch((error: unknown) => end("failed", error instanceof Error ? error.message : String(error)));
    return () => end("done");
    // The page is remounted whenever the URL changes.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [round]);
  const again = (): void => {
    setSearch(START);
    setRound(round + 1);
  };
  return { ...search, round, stop: () => stop.current(), again };
}
