/** Lets a user check an imported system against its traces, and state what the traces do not show. */
import {
  asRecord,
  formatList,
  formatPercent,
  formatTime,
  formatNumber,
  groupDigits,
  isRecord,
  sum,
  pluralize,
} from "../../base/index.ts";
import {
  formatFlowYaml,
  parsePath,
  parseSettingValue,
  withValueAt,
  type EndpointTotals,
} from "../../scenario/index.ts";
import type { ImportedSystem } from "./import-traces.ts";
import {
  describeBasis,
  durationUsOf,
  findingOf,
  measured,
  sectionOf,
  settingsOf,
  type Finding,
  type Findings,
} from "./setting.ts";

const STATED = "stated by you";

/** Returns a copy of a system in which a setting has the value that the user states. The caller validates it. */
export function withAnswer(system: ImportedSystem, setting: string, text: string): ImportedSystem {
  const settings = structuredClone(system.settings);
  const conflicts: string[] = [];
  const path = (parsePath(setting) ?? [setting]) as string[];
  setAnswer(settings, path, parseSettingValue(text), (key, found, value) => {
    if (!contradicts(value, found)) return;
    conflicts.push(
      `You stated ${formatFlowYaml(value)} for ${key === path.at(-1) ? setting : `${setting}.${key}`}, but the import found ${formatFlowYaml(found.value)} (${describeBasis(found)}). The scenario uses your value. Its other settings, such as service times, were not fitted again.`,
    );
  });
  for (const [name, before] of sectionOf(system.settings, "services") as Map<string, Findings>) {
    const after = sectionOf(settings, "services").get(name);
    if (!(before instanceof Map && after instanceof Map)) continue;
    const [seen, stated] = [before, after].map((one) => findingOf(one, "replicas")?.value ?? 1);
    const limit = findingOf(after, "concurrency");
    if (
      seen === stated ||
      typeof stated !== "number" ||
      limit?.basis !== "measured" ||
      limit.detail === STATED
    )
      continue;
    after.set("concurrency", {
      value: limit.value,
      basis: "assumed",
      detail: `measured for ${pluralize(seen as number, "replica")}; it differs if the traces cover all ${stated}`,
      alternative: Math.ceil(((limit.value as number) * (seen as number)) / stated),
    });
  }
  return { ...system, settings, notes: [...system.notes, ...conflicts] };
}

/** A stated value can differ from a measured one by this fraction, because both are rounded. */
const MAX_ROUNDING = 0.05;

/** Returns whether the traces rule out a stated number or duration. */
function contradicts(stated: unknown, { value, basis, detail, atLeast }: Finding): boolean {
  const bound = basis === "assumed" ? atLeast : value;
  if (detail === STATED || typeof bound !== typeof stated) return false;
  const ratio =
    typeof stated === "number" ? stated / (bound as number) : durationUsOf(stated) / durationUsOf(bound);
  return ratio < 1 - MAX_ROUNDING || (basis === "measured" && ratio > 1 + MAX_ROUNDING);
}

/** @param onReplace - Receives each finding that a part of the value replaces. */
function setAnswer(
  findings: Findings,
  [key, ...rest]: readonly string[],
  value: unknown,
  onReplace: (key: string, found: Finding, value: unknown) => void,
): void {
  const found = findingOf(findings, key!);
  const isSection = findings.get(key!) instanceof Map || found?.parts !== undefined;
  if (rest.length === 0 && isSection && isRecord(value))
    for (const [inner, one] of Object.entries(asRecord(value)))
      setAnswer(sectionOf(findings, key!), [inner], one, onReplace);
  else if (rest.length === 0) {
    if (found !== undefined) onReplace(key!, found, value);
    findings.set(key!, measured(value, STATED));
  } else if (isSection || found === undefined) setAnswer(sectionOf(findings, key!), rest, value, onReplace);
  else
    findings.set(key!, {
      ...found,
      value: withValueAt(found.value, rest, value),
      detail: "partly stated by you",
    });
}

/** Returns the settings that have an alternative, by path. */
export const assumptionsOf = ({ settings }: ImportedSystem): Map<string, Finding> =>
  new Map([...settingsOf(settings)].filter(([, { alternative }]) => alternative !== undefined));

/** Returns the texts of a question about an assumption. `effect` is that of its ranking. */
export function describeAssumption(
  system: ImportedSystem,
  setting: string,
  effect: string,
): { value: string; evidence: string; consequence: string } {
  const finding = assumptionsOf(system).get(setting)!;
  const { value, alternative } = finding;
  return {
    value: formatFlowYaml(value),
    evidence: describeBasis(finding),
    consequence: `With ${formatFlowYaml(alternative)} instead, ${effect}.`,
  };
}

/** The comparison simulates about this many calls. */
const COMPARED_CALLS = 100_000;

/** An overloaded system has no steady state, so its run is as long as its recording. */
const comparedSecondsOf = ({ callsPerSecond, overload }: ImportedSystem): number =>
  overload === undefined
    ? Math.min(3_600, Math.max(5, Math.ceil(COMPARED_CALLS / callsPerSecond)))
    : Math.ceil(overload.responsesUs / 1e3) / 1e3;

/** Returns the overrides under which the scenario's latencies are comparable to the recorded ones. */
export function comparisonSettings(system: ImportedSystem): [path: string, value: string][] {
  const { settings, isEvenlySpaced, overload } = system;
  const forGroups = (key: string, value: string): [string, string][] =>
    Array.from(sectionOf(settings, "clients").keys(), (name) => [`clients.${name}.${key}`, value]);
  return [
    ["run.until", `${comparedSecondsOf(system)}s`],
    ...(isEvenlySpaced ? forGroups("arrivals", "constant") : []),
    ...(overload === undefined ? [] : forGroups("until", `${Math.floor(overload.arrivalsUs / 1e3)}ms`)),
  ];
}

export const LATENCY_COLUMNS = [
  "endpoint",
  "requests",
  "p50",
  "simulated",
  "p99",
  "simulated",
  "errors",
  "simulated",
];

/** With fewer requests, a percentile is too uncertain to judge. */
const MIN_REQUESTS = { p50: 30, p99: 300 };
const TOLERANCES = { p50: 0.1, p99: 0.25, errorRate: 0.002 };
/** The fraction of the recorded goodput that a scenario may miss, beyond the sampling error. */
const MAX_SHORTFALL = 0.05;

/** Returns a sentence if a service completes fewer requests in the simulation than it did in the recording. */
function describeShortfall(system: ImportedSystem, simulated: readonly EndpointTotals[]): string | undefined {
  const totals = Map.groupBy(simulated, ({ service }) => service);
  // The requests of the run's last moments do not end.
  const latencyS =
    system.overload === undefined
      ? system.latencies.reduce((most, { p50Us = 0 }) => Math.max(most, p50Us), 0) / 1e6
      : 0;
  const seconds = Math.max(comparedSecondsOf(system) / 2, comparedSecondsOf(system) - latencyS);
  const format = (rate: number): string => `${formatNumber(Number(rate.toPrecision(3)))}/s`;
  const short = [...Map.groupBy(system.latencies, ({ service }) => service)].flatMap(([service, own]) => {
    const recorded = sum(own.map(({ goodput }) => goodput));
    const completed =
      sum((totals.get(service) ?? []).map(({ requests, errors }) => requests - errors)) / seconds;
    const noise = 3 * Math.sqrt(1 / sum(own.map(({ requests }) => requests)) + 1 / (recorded * seconds));
    return completed < (1 - MAX_SHORTFALL - noise) * recorded
      ? `${service} (${format(completed)} instead of ${format(recorded)})`
      : [];
  });
  return short.length === 0
    ? undefined
    : `The scenario contradicts the recording, so do not rely on its predictions. It completes fewer requests than the real system did in ${formatList(short)}. Possible causes are missing spans, a limit that is too low, an error rate that is too high, waits in the service times, a deadlock in a cycle of calls, abandoned requests that the real system cancels (see \`cancellable\`), and a recorded load above the capacity.`;
}

/**
 * Returns a row of `LATENCY_COLUMNS` for each endpoint, and sentences on the fit. `caution` is for every prediction of
 * a scenario that does not reproduce its recording.
 */
export function compareLatencies(
  system: ImportedSystem,
  simulated: readonly EndpointTotals[],
): { rows: string[][]; verdict: string; caution: string | undefined } {
  const { latencies } = system;
  const totals = new Map(simulated.map((one) => [`${one.service}.${one.endpoint}`, one]));
  const misfits: string[] = [];
  const rows = latencies.map((latency) => {
    const { requests, errorRate } = latency;
    const name = `${latency.service}.${latency.endpoint}`;
    const own = totals.get(name);
    const simulatedRate = own === undefined || own.requests === 0 ? 0 : own.errors / own.requests;
    let isOff =
      Math.abs(simulatedRate - errorRate) >
      TOLERANCES.errorRate + 3 * Math.sqrt(Math.max(simulatedRate, errorRate) / requests);
    const cells = (["p50", "p99"] as const).flatMap((key) => {
      const [measuredUs, ms] = [latency[`${key}Us`], own?.[`${key}Ms`] ?? undefined];
      const text = ms === undefined ? "none" : formatTime(1_000 * ms);
      if (measuredUs === undefined || (key === "p99" && requests < 100)) return ["unknown", text];
      const error = (1_000 * (ms ?? 0) - measuredUs) / Math.max(1, measuredUs);
      isOff ||= requests >= MIN_REQUESTS[key] && Math.abs(error) > TOLERANCES[key];
      return [
        formatTime(measuredUs) + (requests < MIN_REQUESTS[key] ? "*" : ""),
        ms === undefined
          ? text
          : `${text} (${error < -0.005 ? "−" : "+"}${formatPercent(Math.abs(error), 0)})`,
      ];
    });
    // An endpoint has no goodput if only other recordings have its requests. The scenario may then send it none.
    const isUnused = latency.goodput === 0 && (own?.requests ?? 0) === 0;
    if (isOff && !isUnused && requests >= MIN_REQUESTS.p50) misfits.push(name);
    return [
      name,
      groupDigits(requests),
      ...cells,
      formatPercent(errorRate, 1),
      formatPercent(simulatedRate, 1),
    ];
  });
  const isTailJudged = latencies.some(
    ({ requests, p99Us }) => requests >= MIN_REQUESTS.p99 && p99Us !== undefined,
  );
  const fit =
    misfits.length === 0
      ? `All endpoints with enough requests are within 10% at p50${isTailJudged ? " and 25% at p99" : "; p99 was not judged"}.`
      : `The scenario is off by more than 10% at p50, by more than 25% at p99, or in its error rate for ${formatList(misfits)}.`;
  const verdict = latencies.some(({ requests }) => requests >= MIN_REQUESTS.p50)
    ? `${fit} A good fit at the recorded load does not validate predictions at other loads.`
    : "No endpoint has enough requests to judge the fit.";
  const footnote =
    " Latencies are those of successful requests." +
    (rows.some((row) => row.includes("unknown", 1))
      ? " A measured latency is unknown if no request succeeded. A p99 is also unknown with under 100 requests, or if timeouts cut over 1% of them short."
      : "") +
    (rows.some((row) => row.includes("none", 1))
      ? ` With "none", no request succeeded within the simulated ${formatTime(1e6 * comparedSecondsOf(system))}.`
      : "") +
    (rows.some((row) => row.some((cell) => cell.endsWith("*"))) ? " * Too few requests to judge." : "");
  const balancing = system.services.some(
    ({ name, instances }) => instances > 1 && misfits.some((one) => one.startsWith(`${name}.`)),
  )
    ? " Simulated calls go to a random replica. If yours use round robin or least connections, add a `load-balancer`."
    : "";
  const misfit =
    system.overload === undefined
      ? `The scenario does not reproduce the recorded latency or errors of ${formatList(misfits)}, so its predictions are uncertain.${balancing}`
      : `The recording does not validate the scenario for ${formatList(misfits)}. Its backlog grows, so the latency differs widely from run to run.`;
  const isLoadStated = [...settingsOf(system.settings)].some(
    ([path, { detail }]) => detail === STATED && /^clients\..*\.rate$/.test(path),
  );
  const load = isLoadStated
    ? " The simulation uses the rate that you stated, so it is comparable only if the traces were recorded at that rate."
    : "";
  const caution =
    (isLoadStated ? undefined : describeShortfall(system, simulated)) ??
    (misfits.length === 0 ? undefined : misfit + load);
  return { rows, verdict: verdict + load + footnote, caution };
}
