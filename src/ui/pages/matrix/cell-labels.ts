import { formatPercent } from "../../../base/index.ts";
import { formatMetricWithUnit } from "../../shared/format/metric.ts";
import { OBJECT_LEVELS } from "../../../checkers/index.ts";
import type { MatrixCell } from "../../../experiments/index.ts";

/** Short labels for the results in a cell. */
export interface CellLabels {
  /**
   * The strongest consistency model that the run satisfied. If there are several and none implies another, the label
   * names the first and counts the rest, as in "PRAM + 1".
   */
  readonly strongest: string;
  /** Shading intensity, from 0 (no model satisfied) to 1 (linearizable). The labels convey the same information. */
  readonly strength: number;
  readonly availability: string;
  readonly p99: string;
  readonly lost: string;
  /** The whole cell in one sentence, for screen readers. */
  readonly sentence: string;
}

export function formatCellLabels(cell: MatrixCell): CellLabels {
  const titles = cell.strongest.map(titleOf);
  const hasUnknownVerdict = Object.values(cell.verdicts).includes("unknown");
  const first = titles[0] ?? (hasUnknownVerdict ? "unknown" : "none of them");
  const strongest =
    abbreviateModels(cell.strongest) ?? (titles.length > 1 ? `${first} + ${titles.length - 1}` : first);
  const availability = `${formatPercent(cell.availabilityDuringFault, 0, Math.floor)} available`;
  const p99 =
    cell.latencyP99Ms === null
      ? "no response"
      : `p99 ${formatMetricWithUnit(Math.round(cell.latencyP99Ms), "ms")} for ${formatPercent(cell.latencyCoverage, 0, Math.floor)}`;
  const lost = cell.lost === null ? "losses unknown" : `${cell.lost} lost`;
  const models = titles.length === 0 ? first : titles.join(", ");
  return {
    strongest,
    strength: strengthOf(cell.strongest),
    availability,
    p99,
    lost,
    sentence: [
      `strongest model that held: ${models}`,
      availability,
      p99,
      ...(lost === "" ? [] : [lost]),
    ].join("; "),
  };
}

function titleOf(level: string): string {
  return OBJECT_LEVELS.find(({ name }) => name === level)?.title ?? level;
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
