import { formatPercent } from "../../../base/index.ts";
import type { SteadyLatency } from "../../../experiments/index.ts";
import { formatEstimateCells } from "../../../session/index.ts";
import { formatThousands } from "../../output/print.ts";
import { formatTable } from "../../output/format-table.ts";

/** Formats the result of `run --steady-state`, one line per client group. */
export function describeSteadyState(
  latencies: Readonly<Record<string, SteadyLatency>>,
  confidence: number,
): readonly string[] {
  const rows = Object.entries(latencies).map(([group, latency]) => [group, ...formatLatency(latency)]);
  const lines = rows.length === 0 ? ["inconclusive: the scenario has no clients"] : formatTable(rows);
  const caveats = new Set(
    Object.values(latencies).flatMap((one) => (one.kind === "found" ? (one.caveat ?? []) : [])),
  );
  return [
    "",
    `Steady-state mean latency, ${formatPercent(confidence)} confidence interval`,
    ...[...lines, ...caveats].map((line) => `  ${line}`),
  ];
}

function formatLatency(latency: SteadyLatency): string[] {
  if (latency.kind === "inconclusive") return ["–", "", `inconclusive: ${latency.reason}`];
  const { value, low, high, values, warmUp, successRatio } = latency;
  const estimate = formatEstimateCells("latency mean", { value, low, high });
  const failed =
    successRatio === 1 ? "" : `; ${formatPercent(1 - successRatio, 2, Math.ceil)} failed or did not complete`;
  return [
    ...estimate,
    `${formatThousands(values)} requests, the first ${formatThousands(warmUp)} discarded as warm-up${failed}`,
  ];
}
