/** Validates the steps of a service. Calls between services are validated with the whole scenario. */
import { formatList, groupDigits } from "../../../base/index.ts";
import {
  NEVER_APPLIES,
  type Ineffective,
  type OptionPath,
  type OptionProblem,
  type Usage,
} from "../../../runtime/index.ts";
import type { ServiceOptions } from "../options.ts";
import { listSteps, planOf } from "./compile.ts";
import type { StepConfig, Steps } from "./schema.ts";

type Key = keyof StepConfig;

/** The maximum number of times that one request may run a single step. */
const MAX_STEP_RUNS = 1_000_000;

const WORK: readonly Key[] = ["serviceTime", "serviceTimePerItem", "errorRate", "crashRate"];
const ACTIONS: readonly Key[] = ["call", "update", "saga", "parallel", "steps", ...WORK];

/** Maps a key to the keys that it depends on. At least one of those keys must be in the same step. */
const REQUIRES: Partial<Readonly<Record<Key, readonly Key[]>>> = {
  policy: ["call", "update"],
  delete: ["call"],
  itemsOf: ["serviceTimePerItem"],
  add: ["update"],
  write: ["update"],
  saga: ["steps"],
  durable: ["saga"],
  compensateFailedStep: ["saga"],
  onCompensationFailure: ["saga"],
  retryInterval: ["saga"],
  onFailure: ["sagaStep"],
  concurrency: ["repeat"],
  batch: ["repeat"],
  acquireTimeout: ["lock", "pool"],
};

const EXCLUSIVE: readonly (readonly [Key, Key, advice?: string])[] = [
  ["key", "keys"],
  [
    "key",
    "repeat",
    "to use one key for all runs, write { repeat: …, steps: { key: …, … } }; to derive a key per item from it, write { key: …, steps: { repeat: …, … } }",
  ],
  ["optional", "fallback"],
  ["sagaStep", "sagaCompensation"],
  ["compensate", "probability"],
  ["compensate", "flag"],
  ["compensate", "unlessFlag"],
  [
    "compensate",
    "repeat",
    "to undo all runs with one call, nest the steps: { compensate: …, steps: { repeat: …, call: … } }",
  ],
  ["compensate", "optional"],
  ["compensate", "fallback"],
  ["compensate", "cache"],
];

/** The keys that describe an endpoint and not one of its steps, each with an example value. */
const ENDPOINT_KEYS = [
  ["readOnly", "true"],
  ["requestSize", "2kB"],
  ["responseSize", "10kB"],
] as const;

/** The keys that give a step a side effect of its own. The effects of calls are validated with the whole scenario. */
const OWN_EFFECTS: readonly Key[] = ["idempotent", "sagaStep", "sagaCompensation"];

/** The keys that cannot enclose a saga. Their state is lost in a crash, so a resumed saga could not restore it. */
const NOT_AROUND_SAGA: readonly Key[] = [
  "saga",
  "repeat",
  "cache",
  "lock",
  "pool",
  "update",
  "idempotent",
  "sagaStep",
  "ifValue",
];

/** The keys with which a step may end successfully without making its call, or after making several. */
const NOT_IN_TESTED_STEP: readonly Key[] = [
  "probability",
  "flag",
  "unlessFlag",
  "fallback",
  "repeat",
  "cache",
  "idempotent",
];

/** A step and its location in the options. */
export interface Visit {
  readonly step: StepConfig;
  readonly at: OptionPath;
  /**
   * The enclosing steps, outermost first. Excludes the step that a `fallback` belongs to, because that step has already
   * ended.
   */
  readonly parents: readonly StepConfig[];
  /** Whether the step is one of the `steps` of a saga. */
  readonly isSagaStep: boolean;
  /** For a step with `ifValue`, the latest step before it in the same list that has none. */
  readonly tests: Pick<Visit, "step" | "at"> | undefined;
}

/** Returns all steps of an endpoint in pre-order. */
export function visitSteps(
  steps: Steps | undefined,
  at: OptionPath,
  parents: readonly StepConfig[] = [],
  isSagaStep = false,
): Visit[] {
  if (steps === undefined) return [];
  let previous: Visit["tests"];
  return listSteps(steps, at).flatMap(([step, path]) => {
    const inside = [...parents, step];
    if (step.ifValue === undefined) previous = { step, at: path };
    return [
      { step, at: path, parents, isSagaStep, tests: step.ifValue && previous },
      ...visitSteps(step.steps, [...path, "steps"], inside, step.saga !== undefined),
      ...(step.parallel ?? []).flatMap((branch, index) =>
        visitSteps(branch, [...path, "parallel", index], inside),
      ),
      ...visitSteps(step.fallback, [...path, "fallback"], parents),
      ...visitSteps(step.onFailure, [...path, "onFailure"], inside),
    ];
  });
}

const visitsByEndpoints = new WeakMap<object, readonly Visit[]>();

export function allSteps({ endpoints }: Pick<ServiceOptions, "endpoints">): readonly Visit[] {
  if (endpoints === undefined) return [];
  const visits =
    visitsByEndpoints.get(endpoints) ??
    Object.entries(endpoints).flatMap(([name, steps]) => visitSteps(steps, ["endpoints", name]));
  visitsByEndpoints.set(endpoints, visits);
  return visits;
}

export function stepProblems(options: ServiceOptions): OptionProblem[] {
  const visits = allSteps(options);
  const sagas = visits.flatMap(({ step }) => step.sagaStep ?? []);
  const problems = [
    ...visits.flatMap((visit) => [
      ...checkKeys(visit),
      ...checkRetries(visit),
      ...checkCache(visit),
      ...checkNesting(visit),
      ...checkIfValue(visit),
      ...checkLockMode(visit, options),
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
    ...EXCLUSIVE.filter(([one, other]) => has(one) && has(other)).map(([one, other, advice]) =>
      problemAt(
        at,
        other,
        `\`${other}\` cannot be combined with \`${one}\`${advice === undefined ? "" : `; ${advice}`}`,
      ),
    ),
  ];
}

function checkRetries({ step, at }: Visit): OptionProblem[] {
  const problems: OptionProblem[] = [];
  if (step.maxAttempts !== undefined && step.write !== "cas")
    problems.push(
      problemAt(
        at,
        "maxAttempts",
        "`maxAttempts` retries only the conflicts of an `update` with `write: cas`; to retry a failed call, use `policy.retry.maxAttempts`",
        [`policy: { retry: { maxAttempts: ${step.maxAttempts} } }`],
      ),
    );
  if (step.retryInterval !== undefined && (step.onCompensationFailure ?? "retry") !== "retry")
    problems.push(problemAt(at, "retryInterval", "`retryInterval` requires `onCompensationFailure: retry`"));
  return problems;
}

function checkCache({ step, at, parents }: Visit): OptionProblem[] {
  if ([step, ...parents].every(({ cache }) => cache === undefined)) return [];
  const problems = OWN_EFFECTS.filter((key) => (step[key] ?? false) !== false).map((key) =>
    problemAt(at, key, `a step with \`${key}\` counts as a write, so a \`cache\` must not skip it`),
  );
  const { per = "key" } = step.cache ?? {};
  if (step.repeat !== undefined && per !== "key")
    problems.push(
      problemAt(
        at,
        "cache",
        `with \`per: ${per}\`, all runs of \`repeat\` would share one cache entry; nest the steps to cache either the whole loop or each run`,
        ["{ cache: …, steps: { repeat: …, call: … } }", "{ repeat: …, steps: { cache: …, call: … } }"],
      ),
    );
  return problems;
}

function checkNesting({ step, at, parents, isSagaStep }: Visit): OptionProblem[] {
  const problems: OptionProblem[] = [];
  if (step.compensate !== undefined && !isSagaStep)
    problems.push(
      problemAt(at, "compensate", "a compensation must belong to one of the `steps` of a `saga`"),
    );
  if (step.unlessFlag !== undefined && step.unlessFlag === step.flag)
    problems.push(problemAt(at, "unlessFlag", "`flag` and `unlessFlag` must differ, or the step never runs"));
  for (const [key, example] of ENDPOINT_KEYS)
    if (step[key] !== undefined && at.length > 2)
      problems.push(
        problemAt(at, key, `\`${key}\` applies to a whole endpoint`, [
          `{ ${key}: ${example}, steps: [ … ] }`,
        ]),
      );
  if (step.saga !== undefined) {
    const around = NOT_AROUND_SAGA.filter(
      (key) =>
        parents.some((one) => (one[key] ?? false) !== false) ||
        (key !== "saga" && key !== "idempotent" && step[key] !== undefined),
    );
    if (step.idempotent === false)
      problems.push(
        problemAt(
          at,
          "idempotent",
          "a saga always runs once per idempotency key, so `idempotent` cannot be false",
        ),
      );
    if (around.length > 0)
      problems.push(
        problemAt(at, "saga", `a saga cannot run inside ${formatList(around.map((key) => `\`${key}\``))}`),
      );
  }
  if (step.update !== undefined && usesKeyOfBatch([...parents, step]))
    problems.push(
      problemAt(
        at,
        "update",
        "`update` changes one key, so it cannot handle a `batch` of items; remove `batch`, or update one `key` in a nested step",
      ),
    );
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

function checkIfValue({ step, at, isSagaStep, tests }: Visit): OptionProblem[] {
  if (step.ifValue === undefined) return [];
  const report = (problem: string): OptionProblem[] => [problemAt(at, "ifValue", problem)];
  if (isSagaStep)
    return report(
      "a resumed saga does not remember what it read; nest the read and this step in one of its steps",
    );
  if (tests?.step.call === undefined)
    return report("`ifValue` must follow a step that reads, such as `db.read`, in the same list of steps");
  const mayNotAcquire: readonly Key[] = tests.step.optional === true ? ["lock", "pool"] : [];
  const key = [...NOT_IN_TESTED_STEP, ...mayNotAcquire].find((one) => tests.step[one] !== undefined);
  return key === undefined
    ? []
    : report(
        `\`ifValue\` requires exactly one read, so the step that it tests cannot have \`${key}\`; put both steps in the \`steps\` of a step that has it`,
      );
}

function checkLockMode({ step, at }: Visit, { locks }: ServiceOptions): OptionProblem[] {
  const { lock, lockMode, pool } = step;
  if (lockMode === undefined) return [];
  if (lock === undefined) {
    const reason = pool === undefined ? "" : "; a pool has no modes, because each connection has one holder";
    return [problemAt(at, "lockMode", `\`lockMode\` requires \`lock\` in the same step${reason}`)];
  }
  if (lockMode === "exclusive" || locks[lock]?.store === undefined) return [];
  const problem = `\`lockMode: shared\` requires a local lock, but "${lock}" has a \`store\`, whose lease record has only one holder`;
  return [problemAt(at, "lockMode", problem)];
}

function checkNames(
  { step, at }: Visit,
  { pools, locks, flags = {} }: ServiceOptions,
  sagas: readonly string[],
): OptionProblem[] {
  const check = (
    key: "pool" | "lock" | "flag" | "unlessFlag" | "sagaCompensation",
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
    ...(["flag", "unlessFlag"] as const).flatMap((key) =>
      step[key] === undefined || Object.hasOwn(flags, step[key])
        ? []
        : check(
            key,
            Object.keys(flags),
            `unknown flag "${step[key]}"`,
            `flags: { ${step[key]}: 10% } in this service`,
          ),
    ),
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
      `\`sagaCompensation: ${step.sagaCompensation}\` requires a step with \`sagaStep: ${step.sagaCompensation}\` in this service`,
      `sagaStep: ${step.sagaCompensation} in this service`,
    ),
  ];
}

/** Returns whether the innermost of these steps gets its key from a batch. A batch has one key for all its items. */
function usesKeyOfBatch(nested: readonly StepConfig[]): boolean {
  const source = nested.findLast(({ repeat, key, keys }) => (repeat ?? key ?? keys) !== undefined);
  return (source?.batch ?? 1) > 1;
}

/** Returns the step keys that cannot have any effect, indexed by dotted path. */
export function ineffectiveStepKeys(options: ServiceOptions, usage: Usage): Ineffective {
  const entries = allSteps(options).flatMap(({ step, at }) => {
    const { saga, repeat = 1, batch = 1, cache, compensateFailedStep } = step;
    const sagaSteps = saga === undefined ? [] : listSteps(step.steps!, ["steps"]);
    const noUndo = sagaSteps.every(([one]) => one.compensate === undefined) && "no step has `compensate`";
    const cannotFail = !mayFail(step, options, usage) && "this step cannot fail";
    const noKey = !usesKey(step, options) && "this step uses no key";
    const isLoneSagaStep =
      step.sagaStep !== undefined &&
      usage.countSagaSteps(step.sagaStep) === 1 &&
      allSteps(options).every((other) => other.step.sagaCompensation !== step.sagaStep);
    const [, lastAt] = sagaSteps.at(-1) ?? [];
    const reasons: Ineffective = {
      crashRate: step.crashRate === 0 && "it is 0",
      optional: cannotFail,
      fallback: cannotFail,
      onFailure: cannotFail,
      sagaStep:
        isLoneSagaStep &&
        cannotFail &&
        `${NEVER_APPLIES}this step cannot fail, and its saga has no other step`,
      key: noKey,
      keys: noKey,
      concurrency: repeat <= batch && "the step runs only once",
      "cache.refreshAhead": cache?.refreshAhead === 1 && "at 100%, the entry has already expired",
      compensateFailedStep: noUndo,
      onCompensationFailure: noUndo,
      retryInterval: noUndo,
      ...(lastAt !== undefined && {
        [`${lastAt.join(".")}.compensate`]:
          compensateFailedStep === "never" &&
          "with `compensateFailedStep: never`, the last step is never undone",
      }),
    };
    return Object.entries(reasons).flatMap(([key, reason]) =>
      reason !== false && Object.hasOwn(step, key.split(".")[0]!)
        ? [[[...at, key].join("."), reason] as const]
        : [],
    );
  });
  return Object.fromEntries(entries);
}

/** Returns whether a step or a step inside it can fail. The wait for a local lock or a pool fails only by timing out. */
function mayFail(step: StepConfig, { locks, pools }: ServiceOptions, { hasDeadlines }: Usage): boolean {
  return visitSteps({ ...step, fallback: undefined, onFailure: undefined }, []).some(({ step: one }) => {
    const lock = one.lock === undefined ? undefined : locks[one.lock];
    const mayTimeOut = [lock, one.pool === undefined ? undefined : pools[one.pool]].some(
      (resource) =>
        resource !== undefined &&
        (hasDeadlines || (one.acquireTimeout ?? resource.acquireTimeout) !== undefined),
    );
    // A duplicate of an idempotent step waits for the original, but not beyond its deadline.
    return (
      mayTimeOut ||
      (one.idempotent === true && hasDeadlines) ||
      (one.errorRate ?? 0) > 0 ||
      (one.call ?? one.update ?? one.saga ?? lock?.store) !== undefined
    );
  });
}

/** Returns whether a step or a step inside it can depend on the step's key. */
function usesKey(step: StepConfig, { locks }: ServiceOptions): boolean {
  return visitSteps(step, []).some(
    ({ step: one }) =>
      (one.call ?? one.update ?? one.compensate) !== undefined ||
      one.cache?.per === "key" ||
      (one.lock !== undefined && locks[one.lock]?.perKey === true),
  );
}

function checkLocks({ locks }: ServiceOptions): OptionProblem[] {
  return Object.entries(locks).flatMap(([name, lock]) =>
    (["ttl", "renewInterval", "retryInterval", "fencing"] as const)
      .filter((key) => lock.store === undefined && lock[key] !== undefined)
      .map((key) =>
        problemAt(["locks", name], key, `\`${key}\` requires \`store\`, because it applies only to leases`),
      ),
  );
}
