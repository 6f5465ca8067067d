import { useState, type ReactNode } from "react";
import {
  classifyCap,
  fixedExperiment,
  MATRIX_FAULTS,
  MATRIX_JOBS,
  MATRIX_STORES,
  matrixJobs,
  runExperiment,
  type MatrixCell,
} from "../../../experiments/index.ts";
import { formatAvailability, formatPercent, validateSeed } from "../../../base/index.ts";
import { formatMetric } from "../../../session/index.ts";
import { OBJECT_LEVELS } from "../../../checkers/index.ts";
import { useExperiment } from "../../run/worker-pool/use-experiment.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { Button, Form, TextInput } from "../../shared/components/controls.tsx";
import { ExperimentProgress } from "../../views/experiments/experiment-progress.tsx";
import { SitePage } from "../../views/site/site-page.tsx";
import { generatedRunHash } from "../../run/worker-pool/run-source.ts";
import "./matrix.css";

/** The store whose fault-free run is the baseline for the PACELC classification of the other stores. */
const BASELINE_STORE = "single-node";

const cellId = (store: string, fault: string): string => `${store} ${fault}`;

interface Matrix {
  /** The cells computed so far, keyed by `cellId`. */
  readonly cells: Map<string, MatrixCell>;
}

/** Shows the strongest model satisfied, availability, and latency for every store under every fault. */
export function MatrixPage({ seed = "1" }: { readonly seed?: string }): ReactNode {
  const experiment = useExperiment<Matrix>(
    ["matrix", seed],
    { cells: new Map() },
    (pool, onProgress, previous) => {
      const cells = new Map(previous.cells);
      return runExperiment(fixedExperiment([matrixJobs(seed)]), pool.executor(MATRIX_JOBS), {
        signal: pool.signal,
        onProgress(_, finished) {
          for (const cell of finished) cells.set(cellId(cell.store, cell.fault), cell);
          onProgress({ cells: new Map(cells) });
        },
      });
    },
  );
  const { cells } = experiment.results;
  return (
    <SitePage
      place="analyze"
      title="The strongest consistency of each store under each fault"
      lead="One workload, five replicas, four clients. The fault is active from 3 s to 7 s. Each cell is a run, checked against ten models. Click a cell to open its run."
    >
      <div>
        <div className="matrix-tools actions">
          <SeedForm
            key={seed}
            seed={seed}
            onSeed={(chosen) => goTo(`#/matrix?seed=${encodeURIComponent(chosen)}`)}
          />
          <ExperimentProgress
            experiment={experiment}
            runs={cells.size}
            expected={MATRIX_STORES.length * MATRIX_FAULTS.length}
            bound="exactly"
          />
        </div>
        <section className="matrix-scroll" aria-label="The matrix">
          <MatrixTable cells={cells} />
        </section>
      </div>
      <MatrixGuide />
    </SitePage>
  );
}

function SeedForm({
  seed,
  onSeed,
}: {
  readonly seed: string;
  readonly onSeed: (seed: string) => void;
}): ReactNode {
  const [text, setText] = useState(seed);
  const problem = validateSeed(text);
  return (
    <Form
      className="matrix-seed actions"
      onSubmit={() => {
        if (problem === undefined) onSeed(text);
      }}
    >
      <label>
        Seed <TextInput value={text} onChange={setText} />
      </label>
      <button type="submit" className="outline small" disabled={problem !== undefined || text === seed}>
        Run all again
      </button>
      {problem !== undefined && <span role="alert">{problem}</span>}
    </Form>
  );
}

function MatrixTable({ cells }: Matrix): ReactNode {
  return (
    <table className="matrix">
      <thead>
        <tr>
          <th scope="col">Store</th>
          {MATRIX_FAULTS.map(({ id, title, description }) => (
            <th key={id} scope="col" title={description}>
              {title}
            </th>
          ))}
          <th
            scope="col"
            title="If partitioned: available (A) or consistent (C); else: latency (L) or consistency (C)"
          >
            PACELC
          </th>
        </tr>
      </thead>
      <tbody>
        {MATRIX_STORES.map(({ id, title, description }) => (
          <tr key={id}>
            <th scope="row">
              {title}
              <span>{description}</span>
            </th>
            {MATRIX_FAULTS.map((fault) => (
              <td key={fault.id}>
                <b className="matrix-fault">{fault.title}</b>
                <Cell cell={cells.get(cellId(id, fault.id))} of={`${title}, ${fault.title}`} />
              </td>
            ))}
            <td>
              <b className="matrix-fault">PACELC</b>
              <PacelcCell
                cells={MATRIX_FAULTS.flatMap((fault) => cells.get(cellId(id, fault.id)) ?? [])}
                baseline={cells.get(cellId(BASELINE_STORE, "none"))}
                isBaseline={id === BASELINE_STORE}
              />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Cell({ cell, of }: { readonly cell: MatrixCell | undefined; readonly of: string }): ReactNode {
  if (cell === undefined) return <span className="matrix-waiting quiet">…</span>;
  const labels = formatCellLabels(cell);
  return (
    <Button
      className="matrix-cell"
      data-strength={Math.round(labels.strength * 5)}
      title={labels.sentence}
      onClick={() => void cellHash(cell).then(goTo)}
    >
      <span className="visually-hidden">{of}: </span>
      <b>{labels.strongest}</b>
      <span>{labels.availability}</span>
      <span>{labels.p99}</span>
      <span className={cell.lost === 0 ? undefined : "matrix-lost strong"}>{labels.lost}</span>
    </Button>
  );
}

interface PacelcCellProps {
  readonly cells: readonly MatrixCell[];
  readonly baseline: MatrixCell | undefined;
  readonly isBaseline: boolean;
}

function PacelcCell({ cells, baseline, isBaseline }: PacelcCellProps): ReactNode {
  if (isBaseline) return <span className="matrix-choice">one copy: no choice</span>;
  const choice = classifyCap(cells, baseline);
  if (choice === undefined) return <span className="matrix-waiting quiet">…</span>;
  const { partitioned, otherwise, why } = choice;
  return (
    <span className="matrix-choice">
      <b>
        P{partitioned === "neither" ? "–" : partitioned}/E{otherwise}
      </b>
      <span className="visually-hidden">{why}</span>
    </span>
  );
}

function MatrixGuide(): ReactNode {
  return (
    <section className="matrix-reading second" aria-label="How to read it">
      <p>
        <b>Each cell</b> names the strongest model that the history of its run satisfied (“+ 1”: and another
        that neither implies nor is implied by it), availability (the fraction of operations started during
        the fault that got a response), the 99th percentile of latency with the fraction of the run’s requests
        that it covers, and how many acknowledged writes are definitely lost at the end. A run that satisfies
        a model does not prove that the store always does; a run that violates it proves that the store does
        not.
      </p>
      <p>
        <b>CAP</b> shows in the two partition columns: a store that stayed linearizable was not available to
        every client, and a store that was available to every client did not stay linearizable. <b>PACELC</b>{" "}
        adds the first column: PA or PC as measured there (P–: neither), else EL where a write completes as
        fast as on a single node, EC where it waits for other replicas. Requests arrive at a fixed rate, so
        those that get no response are counted.
      </p>
      <p>
        <b>Passing here is not a guarantee:</b> R+W&gt;N with last write wins is not linearizable in general,
        as the clock skew column shows; ABD writes back what it reads for that reason. Try other seeds.
      </p>
    </section>
  );
}

/** Returns the URL fragment that opens a cell's run at its most informative time. */
function cellHash({
  store,
  fault,
  engine,
  text,
  seed,
  fingerprint,
  keyEventUs,
}: MatrixCell): Promise<string> {
  return generatedRunHash({ engine, file: `${store}-${fault}.yaml`, text, seed, fingerprint }, keyEventUs);
}

/** Short labels for one cell of the matrix, which shows the results of running one store under one fault. */
interface CellLabels {
  /**
   * The strongest consistency model that the run satisfied. If there are several and none implies another, the label
   * names the first and counts the rest, as in "PRAM + 1".
   */
  readonly strongest: string;
  /**
   * The intensity of the cell's background color, from 0 (no consistency model satisfied) to 1 (linearizable). The text
   * of the cell conveys the same information.
   */
  readonly strength: number;
  readonly availability: string;
  readonly p99: string;
  readonly lost: string;
  /** The whole cell in one sentence, for screen readers. */
  readonly sentence: string;
}

function formatCellLabels(cell: MatrixCell): CellLabels {
  const titles = cell.strongest.map((id) => OBJECT_LEVELS.find(({ name }) => name === id)?.title ?? id);
  const hasUnknownVerdict = Object.values(cell.verdicts).includes("unknown");
  const first = titles[0] ?? (hasUnknownVerdict ? "unknown" : "none of them");
  const strongest =
    abbreviateModels(cell.strongest) ?? (titles.length > 1 ? `${first} + ${titles.length - 1}` : first);
  const availability = `${formatAvailability(cell.availabilityDuringFault, 0)} available`;
  const p99 =
    cell.latencyP99Ms === null
      ? "no response"
      : `p99 ${formatMetric("latency p99", Math.round(cell.latencyP99Ms))} (covers\u00A0${formatPercent(cell.latencyCoverage, 0, Math.floor)})`;
  const lost = cell.lost === null ? "losses unknown" : `${cell.lost} lost`;
  const models = titles.length === 0 ? first : titles.join(", ");
  return {
    strongest,
    strength: strengthOf(cell.strongest),
    availability,
    p99,
    lost,
    sentence: [`strongest model satisfied: ${models}`, availability, p99, lost].join("; "),
  };
}

/** Abbreviates a list of models that contains only causal variants or only session guarantees. */
function abbreviateModels(strongest: readonly string[]): string | undefined {
  if (strongest.length < 2) return undefined;
  if (strongest.every((name) => name.startsWith("causal-"))) return "Causal, both kinds";
  if (!strongest.every((name) => SESSION_GUARANTEES.includes(name))) return undefined;
  return `${strongest.length} session guarantees`;
}

const SESSION_GUARANTEES = ["read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"];

/** Returns a shading intensity from 0 to 1. A model that implies more other models gets a higher value. */
function strengthOf(strongest: readonly string[]): number {
  if (strongest.includes("linearizable")) return 1;
  if (strongest.includes("sequential")) return 0.8;
  if (strongest.some((name) => name.startsWith("causal"))) return 0.6;
  if (strongest.includes("pram")) return 0.4;
  return strongest.length > 0 ? 0.2 : 0;
}
