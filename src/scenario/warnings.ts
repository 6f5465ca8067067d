import { counted, formatDuration } from "../base/index.ts";
import type { CallPolicy } from "../calls/index.ts";
import { fastestAnswers } from "./fastest-answer.ts";
import { programs } from "./programs.ts";
import { reachedSystems, refusedBy } from "./reached-systems.ts";
import type { Scenario } from "./scenario.ts";
import { callersOf, clientGroupsOf, systemsOf, type ClientGroup, type System } from "./systems.ts";

/** Kinds of workload name their operations in `mix`, by weight, and in `script`. Without a rate or a time to think none is drawn. */
interface AskedFor {
  readonly rate?: unknown;
  readonly think?: unknown;
  readonly keys?: number | readonly string[];
  readonly mix?: Readonly<Record<string, number>>;
  readonly script?: readonly object[];
}

/** How long clients wait, µs. */
interface Waiting {
  readonly policy?: CallPolicy;
  readonly timeout?: number;
  readonly deadline?: number;
}

/**
 * Remarks on a valid scenario that explain its result: operations that a program always refuses, and clients that leave before any
 * answer can come.
 */
export function warningsOf(
  scenario: Pick<Scenario, "document" | "replicas" | "replicaOptions">,
): readonly string[] {
  const { document } = scenario;
  const groups = clientGroupsOf(document);
  const answers = fastestAnswers(scenario);
  const systems = systemsOf(document);
  return systems.flatMap((system) => [
    ...callersOf(system, groups).flatMap((group) => [
      ...refusals(system, group, systems),
      ...impatience(answers.get(system.name)!, group),
      ...idlePartitions(system, group),
    ]),
    ...remarksOnCalls(system, systems, answers),
    ...shortLives(system, answers),
    ...balancedSpares(system, systems),
  ]);
}

/** Remarks of a program on the systems that it calls. */
function remarksOnCalls(
  { settings: { program, options } }: System,
  systems: readonly System[],
  answers: ReturnType<typeof fastestAnswers>,
): string[] {
  return programs[program]!.calls(options).flatMap(({ system, warnings }) => [
    ...(warnings?.(systems.find(({ name }) => name === system)!.replicas, answers.get(system)!) ?? []),
  ]);
}

/** Warns about a load balancer in front of a store whose additional nodes are spares, not shards. */
function balancedSpares({ name, program, settings }: System, systems: readonly System[]): string[] {
  if (program.name !== "balancer") return [];
  const { calls } = settings.options as { readonly calls: string };
  const store = systems.find((system) => system.name === calls)!;
  if (store.replicas.length === 1 || store.program.roles?.join() !== "primary,spare") return [];
  return [
    `The nodes of "${calls}" are not shards: with the program "${store.program.name}", ${store.replicas[0]} holds all data and the others are spares, so every request from "${name}" ends up there.`,
  ];
}

/** A cache whose entries are over before the next one could be fetched. */
function shortLives(
  { name, program, path, settings: { options } }: System,
  answers: ReturnType<typeof fastestAnswers>,
): string[] {
  const { ttl = Infinity, calls = "" } = options as { readonly ttl?: number; readonly calls?: string };
  const answerUs = program.name === "cache" ? (answers.get(calls) ?? 0) : 0;
  if (ttl >= answerUs) return [];
  return [
    `\`${path.join(".")}.ttl\`: what "${name}" keeps is over after ${formatDuration(ttl)}, sooner than "${calls}" can answer (${formatDuration(answerUs)}): nearly every request will have to wait. \`ttl: ${formatDuration(100 * answerUs)}\` lets it answer most of them.`,
  ];
}

/** Keys that are too few for the partitions of a system. */
function idlePartitions({ name, program, settings }: System, { workload, path }: ClientGroup): string[] {
  const partitions = program.partitions?.(settings.options) ?? 1;
  const { keys = partitions, rate, think } = workload as AskedFor;
  const count = typeof keys === "number" ? keys : keys.length;
  if (count >= partitions || (rate === undefined && think === undefined)) return [];
  return [
    `With ${counted(count, "key")} in \`${path.join(".")}.keys\`, ${partitions - count} of the ${partitions} partitions of "${name}" or more get no message.`,
  ];
}

/** A policy that can never succeed. */
function impatience(answerUs: number, { workload, path }: ClientGroup): string[] {
  const { policy, timeout, deadline } = workload as Waiting;
  const longestUs =
    policy === undefined
      ? Math.min(timeout ?? Infinity, deadline ?? Infinity)
      : Math.min(policy.timeoutUs * Math.max(...policy.grows), policy.deadlineUs);
  if (longestUs > answerUs || answerUs === 0) return [];
  const place = `\`${path.join(".")}${policy === undefined ? "" : ".policy"}\``;
  return [
    `${place} gives a request up after ${formatDuration(longestUs)}, and no answer can come before ${formatDuration(answerUs)}: none will succeed.`,
  ];
}

function refusals(asked: System, { workload, path }: ClientGroup, systems: readonly System[]): string[] {
  return [...operationsOf(workload)].flatMap((f) => {
    const refusers = (f === "update" ? ["read", "cas"] : [f]).flatMap((part) =>
      [...reachedSystems(asked, part, systems)].filter((system) => refusedBy(system).includes(part)),
    );
    return [...new Set(refusers)].map(({ name, program }) => {
      const [place, which] =
        name === asked.name ? ["", "each one"] : [` of "${name}"`, "each one that gets there"];
      return `The workload asks for ${f}, which the program "${program.name}"${place} does not support: ${which} fails. Without ${f} in \`${path.join(".")}.mix\` there is none.`;
    });
  });
}

/** The operations that clients ask for, among other keys of their script. */
function operationsOf({ rate, think, mix = {}, script = [] }: AskedFor): ReadonlySet<string> {
  const isDrawn = rate !== undefined || think !== undefined;
  const drawn = isDrawn ? Object.keys(mix).filter((f) => mix[f]! > 0) : [];
  return new Set([...drawn, ...script.flatMap((step) => Object.keys(step))]);
}
