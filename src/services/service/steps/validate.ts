/** Validates the steps of a service. Calls between services are validated with the whole scenario. */
import { formatList, groupDigits } from "../../../base/index.ts";
import type { OptionPath, OptionProblem } from "../../../runtime/index.ts";
import type { ServiceOptions } from "../options.ts";
import { listSteps, planOf } from "./compile.ts";
import type { StepConfig, Steps } from "./schema.ts";

type Key = keyof StepConfig;

/** The number of steps that one request may run in one endpoint. Some steps take no time, so no run limit would stop them. */
const MAX_STEP_RUNS = 1_000_000;

const WORK: readonly Key[] = ["serviceTime", "serviceTimePerItem", "errorRate"];
const ACTIONS: readonly Key[] = ["call", "update", "saga", "parallel", "steps", ...WORK];

/** The keys that apply only together with one of some other keys. */
const REQUIRES: Partial<Readonly<Record<Key, readonly Key[]>>> = {
  policy: ["call", "update"],
  add: ["update"],
  write: ["update"],
  maxAttempts: ["update"],
  saga: ["steps"],
  durable: ["saga"],
  compensateFailedStep: ["saga"],
  onCompensationFailure: ["saga"],
  retryInterval: ["saga"],
  onFailure: ["sagaStep"],
  concurrency: ["repeat"],
  batch: ["repeat"],
};

const EXCLUSIVE: readonly (readonly [Key, Key])[] = [
  ["key", "keys"],
  ["optional", "fallback"],
  ["sagaStep", "sagaCompensation"],
  ["compensate", "probability"],
  ["compensate", "repeat"],
  ["compensate", "optional"],
  ["compensate", "fallback"],
  ["compensate", "cache"],
];

/** The keys that cannot enclose a saga, because a saga that resumes after a crash would not have their state. */
const NOT_AROUND_SAGA: readonly Key[] = [
  "saga",
  "repeat",
  "cache",
  "lock",
  "pool",
  "update",
  "idempotent",
  "sagaStep",
];

/** A step with its position. */
export interface Visit {
  readonly step: StepConfig;
  readonly at: OptionPath;
  /** The enclosing steps, outermost first. */
  readonly parents: readonly StepConfig[];
}

/** Returns every step of an endpoint, each before the steps inside it. */
export function visitSteps(steps: Steps, at: OptionPath, parents: readonly StepConfig[] = []): Visit[] {
  return listSteps(steps, at).flatMap(([step, path]) => {
    const inside = (inner: Steps | undefined, ...keys: OptionPath): Visit[] =>
      inner === undefined ? [] : visitSteps(inner, [...path, ...keys], [...parents, step]);
    return [
      { step, at: path, parents },
      ...inside(step.steps, "steps"),
      ...(step.parallel ?? []).flatMap((branch, index) => inside(branch, "parallel", index)),
      ...inside(step.fallback, "fallback"),
      ...inside(step.onFailure, "onFailure"),
    ];
  });
}

export function allSteps({ endpoints = {} }: Pick<ServiceOptions, "endpoints">): Visit[] {
  return Object.entries(endpoints).flatMap(([name, steps]) => visitSteps(steps, ["endpoints", name]));
}

export function stepProblems(options: ServiceOptions): OptionProblem[] {
  const visits = allSteps(options);
  const sagas = visits.flatMap(({ step }) => step.sagaStep ?? []);
  const problems = [
    ...visits.flatMap((visit) => [
      ...checkKeys(visit),
      ...checkNesting(visit),
      ...checkNames(visit, options, sagas),
    ]),
    ...checkLocks(options),
  ];
  if (options.endpoints !== undefined && options.calls.length > 0)
    problems.push(
      problemAt([], "calls", "a service has either `calls` or `endpoints`; make these calls in an endpoint"),
    );
  const called = planOf(options).edges.map(({ to }) => to);
  for (const name of Object.keys(options.policies).filter((one) => !called.includes(one)))
    problems.push({
      ...problemAt(["policies"], name, `this service does not call "${name}"`, called),
      names: called,
    });
  return problems;
}

function problemAt(
  at: OptionPath,
  key: string,
  problem: string,
  accepted: readonly string[] = [],
): OptionProblem {
  return { option: at.length === 0 ? key : at, ...(at.length > 0 && { key }), problem, found: key, accepted };
}

function checkKeys({ step, at }: Visit): OptionProblem[] {
  const has = (key: Key): boolean => step[key] !== undefined;
  const [action, ...others] = ACTIONS.filter(has);
  if (action === undefined)
    return [
      { option: at, problem: "a step needs an action", found: JSON.stringify(step), accepted: ACTIONS },
    ];
  const allowed: readonly Key[] = WORK.includes(action)
    ? WORK
    : action === "update" || action === "saga"
      ? ["steps"]
      : [];
  return [
    ...others
      .filter((key) => !allowed.includes(key))
      .map((key) =>
        problemAt(
          at,
          key,
          `a step has one action, but this one has \`${action}\` and \`${key}\`; make them two steps`,
        ),
      ),
    ...Object.entries(REQUIRES)
      .filter(([key, needed]) => has(key as Key) && !needed.some(has))
      .map(([key, needed]) =>
        problemAt(at, key, `\`${key}\` requires \`${needed.join("` or `")}\` in the same step`),
      ),
    ...EXCLUSIVE.filter((pair) => pair.every(has)).map(([one, other]) =>
      problemAt(at, other, `\`${other}\` cannot be combined with \`${one}\``),
    ),
    ...(has("maxAttempts") && has("update") && step.write !== "cas"
      ? [
          problemAt(
            at,
            "maxAttempts",
            "`maxAttempts` requires `write: cas`, because a plain write never conflicts",
          ),
        ]
      : []),
    ...(has("retryInterval") && (step.onCompensationFailure ?? "retry") !== "retry"
      ? [problemAt(at, "retryInterval", "`retryInterval` requires `onCompensationFailure: retry`")]
      : []),
  ];
}

function checkNesting({ step, at, parents }: Visit): OptionProblem[] {
  const problems: OptionProblem[] = [];
  const isSagaStep = parents.at(-1)?.saga !== undefined && at.slice(-2).includes("steps");
  if (step.compensate !== undefined && !isSagaStep)
    problems.push(
      problemAt(at, "compensate", "a compensation must belong to one of the `steps` of a `saga`"),
    );
  if (step.readOnly !== undefined && at.length > 2)
    problems.push(
      problemAt(at, "readOnly", "`readOnly` applies to a whole endpoint", [
        "{ readOnly: true, steps: [ … ] }",
      ]),
    );
  if (step.saga !== undefined) {
    const around = NOT_AROUND_SAGA.filter(
      (key) =>
        parents.some((one) => one[key] !== undefined) ||
        (key !== "saga" && key !== "idempotent" && step[key] !== undefined),
    );
    if (around.length > 0)
      problems.push(
        problemAt(at, "saga", `a saga cannot run inside ${formatList(around.map((key) => `\`${key}\``))}`),
      );
  }
  const runs = [...parents, step].reduce(
    (count, { repeat = 1, batch = 1 }) => count * Math.ceil(repeat / batch),
    1,
  );
  if (step.repeat !== undefined && runs > MAX_STEP_RUNS)
    problems.push(
      problemAt(
        at,
        "repeat",
        `nested repeats would run this step ${groupDigits(runs)} times for one request`,
        [`at most ${groupDigits(MAX_STEP_RUNS)} in total`],
      ),
    );
  return problems;
}

function checkNames(
  { step, at }: Visit,
  { pools, locks }: ServiceOptions,
  sagas: readonly string[],
): OptionProblem[] {
  const check = (
    key: "pool" | "lock" | "sagaCompensation",
    names: readonly string[],
    problem: string,
    hint: string,
  ) =>
    step[key] === undefined || names.includes(step[key])
      ? []
      : [
          {
            option: [...at, key],
            problem,
            found: step[key],
            accepted: names.length > 0 ? names : [hint],
            names,
          },
        ];
  return [
    ...check(
      "pool",
      Object.keys(pools),
      `unknown pool "${step.pool}"`,
      `pools: { ${step.pool}: 10 } in this service`,
    ),
    ...check(
      "lock",
      Object.keys(locks),
      `unknown lock "${step.lock}"`,
      `locks: { ${step.lock}: {} } in this service`,
    ),
    ...check(
      "sagaCompensation",
      sagas,
      `a compensation must belong to a saga, but this service has no step in "${step.sagaCompensation}"`,
      `sagaStep: ${step.sagaCompensation} in this service`,
    ),
  ];
}

function checkLocks({ locks }: ServiceOptions): OptionProblem[] {
  return Object.entries(locks).flatMap(([name, lock]) =>
    (["ttl", "renewInterval", "retryInterval", "fencing"] as const)
      .filter((key) => lock.store === undefined && lock[key] !== undefined)
      .map((key) =>
        problemAt(["locks", name], key, `\`${key}\` requires \`store\`, because only a lease has it`),
      ),
  );
}
