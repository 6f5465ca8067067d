import { storageSupport } from "../programs.ts";
import { hasServices } from "../../runtime/index.ts";
import { validateSettingNames } from "../claims/validate-claims.ts";
import type { Figure } from "../figure/figure-schema.ts";
import {
  LIMIT_SERIES,
  parseAnnotation,
  parseFigureMetric,
  parseSeries,
  RATE_UNIT,
  REPLICA_UNIT,
  SERIES,
  type SeriesName,
} from "../figure/series.ts";
import { knownMetric } from "../metrics/metric-names.ts";
import { parseMetric, type MetricNames } from "../metrics/metric-request.ts";
import { diagnosticInText, type Diagnostic } from "../parse/diagnostic.ts";
import type { Nodes, Sections } from "../parse/parsed-sections.ts";
import type { DataToValidate } from "../parse/yaml-text.ts";
import { replicaGroupsOf } from "../topology/systems.ts";

type Key = keyof Figure;

const KEYS: Readonly<Record<Figure["kind"], readonly Key[]>> = {
  history: ["lanes", "key", "trace", "relativeTo", "annotations", "from", "to"],
  "time-series": ["series", "variants", "cumulative", "interval", "limits", "annotations", "from", "to"],
  curve: ["vary", "metrics", "seeds", "limits"],
  "heat-map": ["vary", "metrics", "seeds"],
};

const PATH = ["view", "figure"];
const SAMPLE_INTERVAL_US = 100_000;

/** Validates `view.figure`: its keys must suit its kind, and its names must exist in the scenario. */
export function checkFigure(
  sections: Sections,
  yaml: DataToValidate,
  nodes: Nodes,
  names: MetricNames,
): Diagnostic[] {
  const figure = sections.view?.figure;
  if (figure === undefined || !nodes.areReplicasKnown || !nodes.areClientsKnown) return [];
  const { kind, from = 0, to = Infinity, interval = 0 } = figure;
  const accepted: readonly Key[] = ["kind", "title", ...KEYS[kind]];
  const misplaced = (Object.keys(figure) as Key[])
    .filter((key) => !accepted.includes(key))
    .map((key) => ({
      path: [...PATH, key],
      atKey: true,
      problem: `a ${kind} figure has no \`${key}\``,
      accepted,
    }));
  if (misplaced.length > 0) return misplaced;
  if (kind === "curve" || kind === "heat-map") return checkSweep(figure, sections, names);
  if (from >= to) return [{ path: [...PATH, "to"], problem: "`to` must be later than `from`" }];
  if (interval % SAMPLE_INTERVAL_US !== 0)
    return [{ path: [...PATH, "interval"], problem: "`interval` must be a multiple of 100ms" }];
  const hasTimestamps = nodes.systems.some(({ program }) => program.display.notes?.includes("stamp"));
  if (figure.relativeTo !== undefined && !hasTimestamps)
    return [
      { path: [...PATH, "relativeTo"], problem: "`relativeTo` requires a program that timestamps events" },
    ];
  const kinds = ["crash", ...nodes.systems.flatMap(({ program }) => program.display.notes ?? [])];
  const annotations = figure.annotations?.map(parseAnnotation) ?? [];
  if (annotations.some((one) => one.kind === "lock" && one.label !== undefined))
    return [{ path: [...PATH, "annotations"], problem: "`lock` cannot have a label" }];
  const found = annotations.find((one) => !kinds.includes(one.kind))?.kind;
  if (found !== undefined)
    return [
      { path: [...PATH, "annotations"], problem: `unknown annotation "${found}"`, found, names: kinds },
    ];
  if (kind === "history") return [...checkLanes(figure, nodes), ...checkTrace(figure, nodes)];
  const problems = checkSeries(figure, nodes);
  return problems.length > 0 ? problems : checkVariants(figure, yaml);
}

/** Validates the series that `view.observed` has measurements of. */
export function checkObserved({ view }: Sections, nodes: Nodes): Diagnostic[] {
  if (!nodes.areReplicasKnown || !nodes.areClientsKnown) return [];
  return Object.entries(view?.observed ?? {}).flatMap(([text, points]): Diagnostic[] => {
    const path = ["view", "observed", text];
    const problem = /^\S+(?: of \S+)?$/.test(text)
      ? checkOneSeries(text, nodes)
      : { problem: "malformed series", found: text, accepted: ["NAME [of TARGET]"] };
    if (problem !== undefined) return [{ path, atKey: true, ...problem }];
    const index = points.findIndex(([us], at) => at > 0 && us < points[at - 1]![0]);
    return index < 0 ? [] : [{ path: [...path, index], problem: "the times must be in ascending order" }];
  });
}

function checkVariants({ series = [], variants }: Figure, yaml: DataToValidate): Diagnostic[] {
  if (variants === undefined) return [];
  const path = [...PATH, "variants"];
  const lines = series.map((text) => parseSeries(text)!).filter(({ name }) => !LIMIT_SERIES.includes(name));
  if (lines.length !== 1 || lines[0]!.isByNode)
    return [
      { path, atKey: true, problem: "`variants` requires `series` with one line, such as `[goodput]`" },
    ];
  if (new Set(variants.map(({ name }) => name)).size < variants.length)
    return [{ path, atKey: true, problem: "each variant requires a different `name`" }];
  return variants.flatMap((one, index) => validateSettingNames(yaml, one.with ?? {}, [...path, index]));
}

/** Returns the names of the systems or client groups, of their nodes, and of versions and zones. */
function targetsOf({ systems, groups, replicas, clients }: Nodes): Record<"clients" | "replicas", string[]> {
  return {
    clients: [...groups.flatMap(({ name }) => name ?? []), ...clients],
    replicas: [...systems.flatMap(({ name }) => name ?? []), ...replicaGroupsOf(systems).keys(), ...replicas],
  };
}

function checkLanes({ lanes = [] }: Figure, nodes: Nodes): Diagnostic[] {
  const names = ["clients", "replicas", ...Object.values(targetsOf(nodes)).flat()];
  return lanes.flatMap((found, index) =>
    names.includes(found)
      ? []
      : {
          path: [...PATH, "lanes", index],
          problem: `unknown node, system or client group "${found}"`,
          found,
          names,
        },
  );
}

function checkTrace({ trace, key }: Figure, nodes: Nodes): Diagnostic[] {
  if (trace === undefined) return [];
  const path = [...PATH, "trace"];
  if (key !== undefined) return [{ path, atKey: true, problem: "`trace` and `key` cannot be combined" }];
  if (!hasServices(nodes.systems.map(({ program }) => ({ isReplica: true, program }))))
    return [{ path, atKey: true, problem: "`trace` requires a service, cache, queue or stream" }];
  const names = nodes.groups.flatMap(({ name }) => name ?? []);
  return Object.keys(trace)
    .filter((found) => !names.includes(found))
    .map((found) => ({
      path: [...path, found],
      atKey: true,
      problem: `unknown client group "${found}"`,
      found,
      names,
    }));
}

function checkSeries({ series = [], cumulative }: Figure, nodes: Nodes): Diagnostic[] {
  const problems = series.flatMap((text, index) => {
    const problem = checkOneSeries(text, nodes);
    return problem === undefined ? [] : { path: [...PATH, "series", index], ...problem };
  });
  if (problems.length > 0) return problems;
  const units = series.map((text) => SERIES[parseSeries(text)!.name as SeriesName].unit);
  if (cumulative === true && units[0] !== RATE_UNIT)
    return [{ path: [...PATH, "cumulative"], problem: `\`cumulative\` requires \`series\` in ${RATE_UNIT}` }];
  return checkUnits("series", series, units);
}

function checkOneSeries(text: string, nodes: Nodes): Omit<Diagnostic, "path"> | undefined {
  const request = parseSeries(text);
  if (request === undefined)
    return { problem: "malformed series", found: text, accepted: ["NAME [of TARGET] [by node | as LABEL]"] };
  const { name, of } = request;
  const known = Object.keys(SERIES);
  if (!known.includes(name))
    return { problem: `unknown series "${name}"`, found: name, names: known, accepted: known };
  const { scope, measure, unit } = SERIES[name as SeriesName];
  const targets = targetsOf(nodes);
  const names = scope === "both" ? [...targets.clients, ...targets.replicas] : targets[scope];
  if (of !== undefined && !names.includes(of)) {
    const what = {
      both: "system, client group or node",
      clients: "client or client group",
      replicas: "system or replica",
    };
    return {
      problem: `\`${name}\` requires a ${what[scope]}, and "${of}" is not one`,
      found: of,
      names,
      accepted: names,
    };
  }
  if (names.length === 0) return { problem: `\`${name}\` requires clients` };
  const systems = nodes.systems.filter(
    (one) =>
      of === undefined ||
      (one.name === of && !one.program.sharding) ||
      one.settings.shardOf === of ||
      one.replicas.includes(of) ||
      replicaGroupsOf([one]).has(of),
  );
  if (unit === REPLICA_UNIT && !systems.some(({ settings }) => settings.replicaSet))
    return { problem: `\`${name}\` requires a replica set` };
  const isPart = request.isByNode || (of !== undefined && systems[0]?.name !== of);
  const isAutoscaler = name === "autoscaler-utilization";
  if ((name === "desired-replicas" || isAutoscaler) && isPart)
    return { problem: `\`${name}\` applies only to whole services` };
  if (isAutoscaler && systems.filter(scalesOnUtilization).length !== 1)
    return { problem: `\`${name}\` requires one service that autoscales on a utilization` };
  const isSampled = hasServices(nodes.systems.map(({ program }) => ({ isReplica: true, program })));
  if (
    measure !== undefined &&
    !(
      isSampled &&
      systems.some(
        (one) =>
          one.program.metrics?.measures[measure] ??
          storageSupport?.queueOf(one.settings, undefined).device?.measures.includes(measure),
      )
    )
  )
    return { problem: `${of === undefined ? "no system reports" : `"${of}" does not report`} \`${name}\`` };
  if (!isSampled && NEED_SAMPLES.includes(name))
    return { problem: `\`${name}\` requires a service, cache, queue or stream` };
  return undefined;
}

function scalesOnUtilization({ settings }: Nodes["systems"][number]): boolean {
  const { autoscale } = (settings.replicaSet?.options ?? {}) as { autoscale?: { metric?: string } };
  return autoscale !== undefined && (autoscale.metric?.endsWith("utilization") ?? true);
}

/** The series without a `measure` that cannot be derived from the trace. */
const NEED_SAMPLES: readonly string[] = ["rejected", "latency-mean", "attempts", "burn-rate"];

function checkUnits(key: Key, texts: readonly string[], units: readonly string[]): Diagnostic[] {
  const index = units.findIndex((unit) => unit !== units[0]);
  if (index < 0) return [];
  const problem = `"${texts[index]}" and "${texts[0]}" have different units, so they cannot share an axis`;
  return [{ path: [...PATH, key, index], problem }];
}

function checkSweep(
  { kind, vary = {}, metrics = [] }: Figure,
  { params }: Sections,
  names: MetricNames,
): Diagnostic[] {
  const varied = Object.keys(vary);
  if (varied.length !== (kind === "curve" ? 1 : 2)) {
    const problem = `a ${kind} figure requires \`vary\` with ${kind === "curve" ? "one parameter" : "two parameters"}`;
    return [{ path: varied.length === 0 ? PATH : [...PATH, "vary"], problem }];
  }
  if (metrics.length === 0 || (kind === "heat-map" && metrics.length > 1)) {
    const problem = `a ${kind} figure requires \`metrics\` with ${kind === "curve" ? "at least " : ""}one metric`;
    return [{ path: metrics.length === 0 ? PATH : [...PATH, "metrics"], problem }];
  }
  const declared = params === undefined ? varied : Object.keys(params);
  const problems: Diagnostic[] = varied
    .filter((found) => !declared.includes(found))
    .map((found) => ({
      path: [...PATH, "vary", found],
      atKey: true,
      problem: `"${found}" is not declared under \`params\``,
      found,
      names: declared,
    }));
  const units: string[] = [];
  for (const [index, text] of metrics.entries()) {
    const metric = parseMetric(parseFigureMetric(text).metric, names);
    if (metric.ok) units.push(knownMetric(metric.value.name)!.unit);
    else problems.push(diagnosticInText([...PATH, "metrics", index], metric.error));
  }
  return problems.length > 0 ? problems : checkUnits("metrics", metrics, units);
}
