import { useEffect, useRef, useState } from "react";
import { MATRIX_FAULTS, MATRIX_STORES, type MatrixCell } from "../../../experiments/index.ts";
import { startWorkerPool } from "../../run/worker-pool/worker-pool.ts";

/** The cells computed so far. */
export interface Matrix {
  /** Keyed by `cellId`. */
  readonly cells: ReadonlyMap<string, MatrixCell>;
  readonly phase: "running" | "done" | "canceled" | "failed";
  /** Set if `phase` is `failed`. */
  readonly error?: string;
}

export const cellId = (store: string, fault: string): string => `${store} ${fault}`;

const JOBS = MATRIX_FAULTS.flatMap((fault) => MATRIX_STORES.map((store) => [store.id, fault.id] as const));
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

/** Results by seed, cached for when the user navigates back from a run. */
const cellCache = new Map<string, Map<string, MatrixCell>>();

/** Starts the workers and returns a function that stops them. */
function computeAll(
  seed: string,
  onCell: (cell: MatrixCell) => void,
  onEnd: (error?: string) => void,
): () => void {
  const known = cellCache.get(seed) ?? new Map<string, MatrixCell>();
  cellCache.set(seed, known);
  for (const cell of known.values()) onCell(cell);
  const jobs = JOBS.filter(([store, fault]) => !known.has(cellId(store, fault)));
  if (jobs.length === 0) {
    onEnd();
    return () => undefined;
  }
  const pool = startWorkerPool(jobs.length);
  let isStopped = false;
  const end = (): void => {
    isStopped = true;
    pool.stop();
  };
  const work = Promise.all(
    jobs.map(async ([store, fault]) => {
      const cell = await pool.call((api) => api.runMatrixCell(store, fault, seed));
      if (isStopped) return;
      known.set(cellId(store, fault), cell);
      onCell(cell);
    }),
  );
  const finish = (error?: string): void => {
    if (isStopped) return;
    end();
    onEnd(error);
  };
  work.then(
    () => finish(),
    (error: unknown) => finish(error instanceof Error ? error.message : String(error)),
  );
  return end;
}
