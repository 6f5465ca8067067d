import { useEffect, useRef, useState } from "react";
import type { Result } from "../../../base/index.ts";
import type { LoadQuestion } from "../../../experiments/index.ts";
import { startCrew } from "../../run/worker-pool/crew.ts";
import type { BoundaryAddress } from "../../views/experiments/boundary-address.ts";
import { runSource, type RunSource } from "../../run/worker-pool/run-source.ts";
import { searchBoundary, type BoundarySoFar, type KnownRows } from "./search-boundary.ts";
import { tryRemedies, type KnownRuns, type Tried } from "./try-remedies.ts";

/** State of the threshold page. */
export interface Boundary {
  readonly phase: "running" | "done" | "cancelled" | "failed";
  readonly from?: RunSource;
  readonly question?: LoadQuestion;
  readonly soFar?: BoundarySoFar;
  /** Absent if no lesson describes a mitigation. */
  readonly tried?: Tried;
  /** Set if `phase` is `failed`. */
  readonly error?: string;
  /** Total wall-clock time of the runs, and the number of workers used. */
  readonly tookMs: number;
  readonly workers: number;
}

/** Results of the last search, cached for when the user navigates back from a run or resumes after canceling. */
let kept = keepNothing("");

function keepNothing(of: string): { of: string; rows: KnownRows; runs: KnownRuns; tookMs: number } {
  return { of, rows: new Map(), runs: new Map(), tookMs: 0 };
}

/** Searches in workers for the recovery threshold of the scenario identified by the URL. */
export function useBoundary(
  address: BoundaryAddress,
): Boundary & { readonly cancel: () => void; readonly goOn: () => void } {
  const [round, setRound] = useState(0);
  const [boundary, setBoundary] = useState<Boundary>({ phase: "running", tookMs: 0, workers: 0 });
  const end = useRef<(phase: Boundary["phase"], error?: string) => void>(() => undefined);
  useEffect(() => {
    const crew = startCrew();
    const of = JSON.stringify([address.of, address.set]);
    if (kept.of !== of) kept = keepNothing(of);
    const { rows, runs, tookMs: before } = kept;
    const fresh = rows.size;
    const startMs = performance.now();
    let isOver = false;
    const tell = (news: Partial<Boundary>): void => {
      if (isOver) return;
      if (rows.size > fresh) kept.tookMs = before + performance.now() - startMs;
      const { tookMs } = kept;
      setBoundary((known) => ({ ...known, ...news, tookMs, workers: crew.size }));
    };
    end.current = (phase, error) => {
      tell({ phase, ...(error === undefined ? {} : { error }) });
      isOver = true;
      crew.stop();
    };
    const search = async (): Promise<string | undefined> => {
      tell({ phase: "running" });
      const from = await runSource(address);
      if (!from.ok) return from.error;
      const { source } = from.value;
      tell({ from: from.value });
      const [question] = await crew.doAll([source], async (api, one): Promise<Result<LoadQuestion, string>> =>
        api.loadQuestion(one, address.range),
      );
      if (question?.ok !== true) return question?.error;
      tell({ question: question.value });
      await searchBoundary(crew, source, question.value, rows, (soFar) => tell({ soFar }));
      await tryRemedies(crew, from.value, address, runs, (tried) => tell({ tried }));
      return undefined;
    };
    search().then(
      (error) => end.current(error === undefined ? "done" : "failed", error),
      (error: unknown) => end.current("failed", error instanceof Error ? error.message : String(error)),
    );
    return () => end.current("cancelled");
    // The page is remounted whenever the URL changes.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [round]);
  return { ...boundary, cancel: () => end.current("cancelled"), goOn: () => setRound((one) => one + 1) };
}
