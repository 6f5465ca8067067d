import { useEffect, useRef, useState } from "react";
import {
  fixedExperiment,
  MATRIX_FAULTS,
  MATRIX_JOBS,
  MATRIX_STORES,
  runExperiment,
  type MatrixCell,
} from "../../../experiments/index.ts";
import { startWorkerPool, withCache } from "../../run/worker-pool/worker-pool.ts";

/** The cells computed so far. */
export interface Matrix {
  /** Keyed by `cellId`. */
  readonly cells: ReadonlyMap<string, MatrixCell>;
  readonly phase: "running" | "done" | "canceled" | "failed";
  /** Set if `phase` is `failed`. */
  readonly error?: string;
}

export const cellId = (store: string, fault: string): string => `${store} ${fault}`;

const JOBS = MATRIX_FAULTS.flatMap((fault) =>
  MATRIX_STORES.map((store) => ({ store: store.id, fault: fault.id })),
);
export const CELL_COUNT = JOBS.length;

const empty: Matrix = { cells: new Map(), phase: "running" };

/** Computes the cells in workers, column by column. Restarts when the seed changes. */
export function useMatrix(
  seed: string,
): Matrix & { readonly cancel: () => void; readonly restart: () => void } {
  const [round, setRound] = useState(0);
  const [known, setState] = useState({ of: "", matrix: empty });
  const end = useRef<() => void>(() => undefined);
  const of = `${round} ${seed}`;
  useEffect(() => {
    const update = (change: (matrix: Matrix) => Matrix): void =>
      setState((before) => ({ of, matrix: change(before.of === of ? before.matrix : empty) }));
    const currentSeed = of.slice(of.indexOf(" ") + 1);
    end.current = computeAll(
      currentSeed,
      (cell) =>
        update((matrix) => ({
          ...matrix,
          cells: new Map(matrix.cells).set(cellId(cell.store, cell.fault), cell),
        })),
      (error) =>
        update(({ cells }) =>
          error === undefined ? { cells, phase: "done" } : { cells, phase: "failed", error },
        ),
    );
    return end.current;
  }, [of]);
  const matrix = known.of === of ? known.matrix : empty;
  const cancel = (): void => {
    end.current();
    setState({ of, matrix: { cells: matrix.cells, phase: "canceled" } });
  };
  return { ...matrix, cancel, restart: () => setRound((one) => one + 1) };
}

const cellCache = new Map<string, MatrixCell>();

/** Starts the workers and returns a function that stops them. */
function computeAll(
  seed: string,
  onCell: (cell: MatrixCell) => void,
  onEnd: (error?: string) => void,
): () => void {
  const pool = startWorkerPool();
  const finish = (error?: string): void => {
    if (pool.signal.aborted) return;
    pool.stop();
    onEnd(error);
  };
  runExperiment(
    fixedExperiment([JOBS.map((job) => ({ ...job, seed }))]),
    withCache(pool.executor(MATRIX_JOBS), cellCache, (job) => JSON.stringify(job)),
    { signal: pool.signal, onProgress: (_, cells) => cells.forEach((cell) => onCell(cell)) },
  ).then(
    () => finish(),
    (error: unknown) => finish(error instanceof Error ? error.message : String(error)),
  );
  return () => pool.stop();
}
