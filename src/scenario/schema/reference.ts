import { describeChecks } from "./describe-checks.ts";
import { claimFunctions } from "../claims/functions.ts";
import { ENGINE } from "../engine.ts";
import { documentJsonSchema } from "./json-schema.ts";
import { metrics } from "../metrics/registry.ts";
import { STATISTICS } from "../metrics/summary-statistics.ts";
import { programs } from "../programs.ts";
import { code, describeSection, table } from "./reference-tables.ts";
import { MAX_SCENARIO_BYTES } from "../parse/yaml-text.ts";

const EXAMPLE = `lightcone: 2
title: A leader is cut off from its followers
concept: consensus
cluster: { nodes: 5, program: raft, options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms } }
network: { latency: "lognormal(5ms, 0.4)", loss: 0 }
workload: { clients: 3, rate: 20/s, mix: { read: 50, write: 40, cas: 10 }, keys: 1 }
faults:
  - { at: 2s, partition: [[n1, n2], [n3, n4, n5]] }
  - { at: 6s, heal: all }
run: { until: 10s }
params: { loss: { path: network.loss, range: [0, 0.3] } }
checks: [linearizable, raft/election-safety]
metrics: [time-to-leader, latency p99]
claims:
  - { description: "No acknowledged write is lost", expect: "check(linearizable) == valid" }
lesson: ./leader-partition.md`;

const QUANTITIES: readonly (readonly [string, string])[] = [
  ["a duration", "`400us`, `150ms`, `2s`, `5min`, `1h`; a bare `0` needs no unit"],
  ["a range of durations", "`150ms..300ms`"],
  ["a rate", "`20/s`, `0.5/ms`, `1200/min`"],
  ["a probability", "`0.05`, `5%`"],
  ["a size, a bandwidth", "`64KiB`, `1.5MB`; `10Mbit/s`, `1MB/s`"],
  ["a drift", "`200ppm`, `-0.1%`"],
  ["a distribution of durations", "one of the next table"],
];

const DISTRIBUTIONS: readonly (readonly [string, string])[] = [
  ["`5ms`", "always the same"],
  ["`3ms..7ms`, `uniform(3ms, 7ms)`", "uniform between the two"],
  ["`exponential(5ms)`", "its mean"],
  ["`normal(5ms, 1ms)`", "mean and standard deviation; a negative draw counts as 0"],
  ["`lognormal(5ms, 0.4)`", "median, and standard deviation of the logarithm"],
  ["`pareto(1ms, 1.5)`", "smallest value, and shape"],
  ["`percentiles(p0=1ms, p50=2ms, p100=80ms)`", "linear between the given percentiles"],
  ["`mix(90% 1ms, 10% exponential(5ms))`", "one of them, by weight"],
  ["`1ms + exponential(1ms)`", "the sum of independent draws"],
];

const REGISTER = "`key-value`: read, write";
const REGISTER_WITH_CAS = `${REGISTER}, cas`;

const SUPPORTED_WORKLOADS: Readonly<Record<string, string>> = {
  abd: REGISTER,
  causal: REGISTER,
  chain: REGISTER_WITH_CAS,
  "multi-leader": "by `crdt`: `key-value` (read, write), `counter`, `set` or `text`",
  "multi-paxos": REGISTER_WITH_CAS,
  "primary-backup": REGISTER_WITH_CAS,
  quorum: REGISTER,
  raft: REGISTER_WITH_CAS,
  service: `${REGISTER_WITH_CAS}; it keeps no data, and a read has what its last call gave, if it made one`,
  "single-node": REGISTER_WITH_CAS,
  spanner: `\`transactions\`; ${REGISTER}`,
  transactional: `\`transactions\`; ${REGISTER}`,
};

const TOKENS = {
  kept: "looked at",
  needless: "not needed",
  ignored: "refused, for answers may be old",
};

/** Renders the scenario format reference, `docs/scenario-format.md`. */
export function scenarioReference(): string {
  return [
    ...head(),
    ...sectionsPart(),
    ...clientsPart(),
    ...settingsPart(),
    ...checksPart(),
    ...metricsPart(),
    ...claimsPart(),
  ].join("\n");
}

function head(): string[] {
  return [
    "# The scenario format",
    "",
    "<!-- Generated from the schema in src/scenario by test/scenario/generated.test.ts; see there how to renew it. -->",
    "",
    "A scenario is one YAML document (JSON is YAML) in UTF-8, of at most " +
      `${MAX_SCENARIO_BYTES / 1000} kB. It is data, never code: opening one from a`,
    "stranger is safe. With a seed, everything that happens in its run follows from it. Whatever cannot be understood is an",
    "error with its line and column; nothing is run then. For completion in an editor, begin the file with",
    "`# yaml-language-server: $schema=…/scenario.schema.json`.",
    "",
    "```yaml",
    EXAMPLE,
    "```",
    "",
    `This is version 1 of the format, as read by the engine ${code(ENGINE)}.`,
    "",
    "## Quantities",
    "",
    ...table(["quantity", "written as"], QUANTITIES),
    ...table(["distribution", "drawn"], DISTRIBUTIONS),
  ];
}

function sectionsPart(): string[] {
  const { properties = {}, required = [] } = documentJsonSchema();
  return Object.entries(properties).flatMap(([name, schema]) => {
    const crossReference = SECTION_CROSS_REFERENCES[name];
    return crossReference === undefined
      ? describeSection(name, schema, required.includes(name))
      : [`## ${code(name)}`, "", schema.description ?? "", "", crossReference, ""];
  });
}

/** Sections whose entries have the keys of another section. */
const SECTION_CROSS_REFERENCES: Readonly<Record<string, string>> = {
  services: "A map of names to systems, each with the keys of `cluster`; at most 2000 nodes in all.",
  clients:
    "A map of names to groups, each with the keys of `workload` except `clients`, and with `calls` (required), the name of the " +
    "system that they call, `discovery`, a system that names the node to ask, and `count`, the number of clients, people1 to peopleN, or their names; 1 unless given.",
};

/** Renders the workloads that each program supports, in registry order. */
function clientsPart(): string[] {
  const rows = Object.entries(programs)
    .filter(([, { program }]) => Object.hasOwn(program.messages, "Response"))
    .map(([name, { program, options }]) => {
      const tokens = program.tokens?.(options.parse({})) ?? "needless";
      return [code(name), SUPPORTED_WORKLOADS[name] ?? "", TOKENS[tokens]];
    });
  return [
    "## Which program answers which clients",
    "",
    "With default options. A store answers any other operation with `fail`. A token that it ignores, though its answers may be old,",
    "is an error at `workload.session`.",
    "",
    ...table(["program", "workload", "a session's token"], rows),
  ];
}

function settingsPart(): string[] {
  return [
    "## Setting a value from outside",
    "",
    "`--set path=value` and the page's parameters change the document before it is checked. The path is the name of a",
    "parameter (`loss`) or a place in the document (`network.loss`, `cluster.options.electionTimeout`, `faults[0].at`); the value",
    "is written as in the document.",
    "",
  ];
}

function checksPart(): string[] {
  return [
    "## Available checks",
    "",
    "A check answers `valid`, `invalid` with evidence, or `unknown` with the budget that ran out. A property that a program does not",
    "promise with its options is `inapplicable`, with the reason, and does not count for the run's verdict. `raft/*` stands for all",
    "of a program's. Consistency is `inapplicable` where no operation was answered. A run is `unknown` when none of its checks applies",
    "and nothing is claimed. Invariants count toward this only if the scenario has no other checks.",
    "",
    "A scenario that reproduces a known violation names it: `checks: [linearizable: invalid, raft/*]`. Its run is valid, with exit",
    "code 0, when the violation occurs; it is invalid, with exit code 1, when it does not. `lightcone compare` does not require",
    "the violation of a variant that a claim's `with` creates.",
    "",
    "`lightcone run`, `lightcone compare` and the web app lead with the run's main result (`summary` in JSON). It is the first of these",
    "that applies:",
    "",
    "1. A violated check.",
    "2. Lost updates.",
    "3. No recovery.",
    "4. An early stop.",
    "5. Fewer than half of the requests succeeded, unless the system has recovered.",
    "6. Elections that never produced a leader, or a promotion or leadership transfer that did not complete.",
    "7. A backlog that is still growing.",
    "8. Discarded messages, then undelivered updates.",
    "9. A large backlog: more than 50 items and more than one second of work throughout the last second, or any backlog whose oldest message has waited for more than a second and a tenth of the run.",
    "   It follows a low availability, and is omitted after undelivered updates or a failed or inconclusive recovery.",
    "10. Unconfirmed deliveries. They also follow a low availability.",
    "11. Overlapping operations of a scripted client. They run in separate sessions, which affects session tokens and session guarantees.",
    "12. An undecided check.",
    "",
    "Otherwise, the main result is the check that passed (of several consistency models, one that no other implies). If a default check leaves out the requests to other systems, it names those that it covers. For `concept: overload` and for services without `healthCheck`, it is instead",
    "the recovery verdict, an availability below 99%, updates that were applied more than once, or the availability. If clients only read, the recovery verdict precedes a check that passed.",
    "Repeated updates precede a recovery under a lasting fault. Counts of messages and updates are not added up over",
    "consumer groups or systems, because one message can count in several: the result gives the largest count, as a lower bound.",
    "A growing backlog can be that of a system, of a node's CPU, disk or outgoing link, or the requests in flight of a client group.",
    "The availability always excludes requests in flight. If they are more than 5% of all requests and outnumber the failures, their count comes first.",
    "If `--set` or an edit in the web app changes the model or `run.until` beyond a claim's `with`, the run does not test the claim's sentence.",
    "The output then says whether its condition is met (`isForOtherSettings` in JSON). The verdict and the exit code still follow the condition.",
    "The main result describes the simulated system; the exit code depends only on checks and claims. A self-check of the simulator",
    "(`service/littles-law`) is reported only if it fails or `checks` names it.",
    "",
    ...table(
      ["check", "property"],
      describeChecks().map(([name, says]) => [code(name), says]),
    ),
  ];
}

function metricsPart(): string[] {
  const statistics = Object.keys(STATISTICS);
  const familyOf = (name: string): string | undefined =>
    statistics.find((statistic) => name.endsWith(`latency ${statistic}`));
  const rows = metrics
    .filter(({ name }) => [undefined, statistics[0]].includes(familyOf(name)))
    .map(({ name, unit, says, hasWindow, scope, needsHistory }) => {
      const isFamily = familyOf(name) !== undefined;
      const shown = isFamily ? `${name.slice(0, -statistics[0]!.length)}…` : name;
      return [
        code(shown),
        unit,
        isFamily ? says.replace(`: ${statistics[0]}.`, `: ${statistics.join(", ")}.`) : says,
        [...(scope === undefined ? [] : [scope]), ...(hasWindow ? ["time"] : [])].join(", "),
        needsHistory ? "full" : "",
      ];
    });
  return [
    "## Available metrics",
    "",
    "A metric for which a run gives no number is `null`, an empty field in CSV. None depends on the trace.",
    "",
    "A metric can be limited to some clients or replicas and to a span of time: `latency p99 of c1 c2 from 2s to 6s`. An operation",
    "belongs to the time at which it was invoked. The column `of` says which limits a metric takes. One that can be limited to clients can be",
    "limited to one of their operations: `latency mean number 100` is the latency of the hundredth that was begun.",
    "",
    "A span includes its start and excludes its end, unless that is the end of the run, so counts over adjacent spans add up to the whole.",
    "A request that reaches a paused node counts in `requests`, `requests-retried` and `requests-queued` when it arrives. Its outcome,",
    "such as `requests-rejected` or `cache-hits`, counts when the node decides it, after the pause.",
    "",
    "With `run.record: metrics`, or `lightcone run --record metrics`, a run counts its operations instead of keeping them: a million",
    "take no more memory than a few. Counts, extremes and rates are the same, quantiles are within 1/128. Metrics that are",
    "marked `full` need `run.record: full`, as the checks of consistency do.",
    "",
    ...table(["metric", "unit", "definition", "of", "record"], rows),
  ];
}

function claimsPart(): string[] {
  const rows = Object.values(claimFunctions).map(({ form, says }) => [code(form), says]);
  const words = Object.entries(programs).map(
    ([
      name,
      {
        program: { roles = [], notes = [] },
      },
    ]) => [code(name), roles.map(code).join(", "), notes.map(code).join(", ")],
  );
  return [
    "## The language of claims",
    "",
    "A claim is an expression that is true or false of a run that is over. Numbers carry units (`50ms`, `20/s`, `5%`) and are",
    "compared with their like by `==  !=  <  <=  >  >=`; there are `+ - * /`, `and`, `or`, `not` and parentheses. `none` stands",
    "for what is not there. A claim that depends on an unknown verdict is unknown.",
    "",
    "A comparison with a metric that has no value is unknown, except for `== none` and `!= none`. `not`, `and` and `or` use three-valued",
    "logic: `not unknown` is unknown, `false and unknown` is false, and `true or unknown` is true.",
    "",
    "The time until an event that did not happen (`recovery-time`, `time-until …`, `time-to-…`) is none, but it is known to be at least the",
    "observed time. After 20 s without recovery, `metric(recovery-time) > 5s` is true, `< 5s` is false, and `< 60s` is unknown.",
    "An upper limit on a latency is unknown if the requests in flight at the end could break it (see recovery.md).",
    "",
    "`--until` moves the end of the run. Checks, and claims and metrics without a time, describe the shortened run, so they can differ in",
    "the full run. A time span without `to` ends where the run does. If `at`, `from` or `to` names a time that the run did not reach, the",
    "metric has no value and the question is unknown, even if part of the time span was simulated and even when compared with `none`.",
    "The same applies to the metrics of a run that is still in progress, or that `run.limits`, `--time-limit` or Ctrl-C stopped. All claims",
    "of such a run are unknown.",
    "",
    ...table(["question", "answer"], rows),
    ...table(["program", "roles of its nodes", "kinds of notes"], words),
  ];
}
