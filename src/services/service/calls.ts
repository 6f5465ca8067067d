/** Describes a service's endpoints and calls to the rest of the simulator, for validation and analysis. */
import { callsInProgress, describeBackgroundCall } from "../../rpc/index.ts";
import {
  splitTarget,
  type Amounts,
  type EndpointInfo,
  type Linked,
  type PendingUpdate,
  type RequestPath,
  type SystemCall,
} from "../../runtime/index.ts";
import type { ServiceOptions } from "./options.ts";
import type { ServiceState } from "./state.ts";
import { listSteps, planOf, resolveTarget } from "./steps/compile.ts";
import type { StepConfig, Steps } from "./steps/schema.ts";
import { DEFAULT_ENDPOINT, type CallSite, type StepOf } from "./steps/step.ts";
import { allSteps, visitSteps } from "./steps/validate.ts";

export function serviceEndpoints(options: ServiceOptions): ReadonlyMap<string, EndpointInfo> | undefined {
  const { endpoints } = options;
  if (endpoints === undefined) return undefined;
  const keyUses = Map.groupBy(planOf(options).keyUses, ({ from }) => from);
  return new Map(
    Object.entries(endpoints).map(([name, steps]) => {
      const [[first] = [], ...others] = listSteps(steps, []);
      const whole = others.length === 0 ? first : undefined;
      const visits = visitSteps(steps, ["endpoints", name]);
      const hasSaga = visits.some(
        ({ step }) => (step.saga ?? step.sagaStep ?? step.sagaCompensation) !== undefined,
      );
      const info: EndpointInfo = {
        readOnly: whole?.readOnly,
        writes: hasSaga || visits.some(({ step }) => step.idempotent === true),
        // With `repeat` or `fallback`, a request can have an effect without storing the request's idempotency key.
        isIdempotent: whole?.idempotent === true && (whole.repeat ?? whole.fallback) === undefined,
        holdsResources: visits.some(({ step }) => (step.pool ?? step.lock) !== undefined),
        keyUses: keyUses.get(name) ?? [],
        hasSaga,
        sagaSteps: visits.flatMap(({ step, at, parents }) =>
          step.sagaStep === undefined
            ? []
            : {
                saga: step.sagaStep,
                path: at.join("."),
                isOptional: [step, ...parents].some(isSkippedAtTimes),
              },
        ),
        amountsOf: (ofTarget) => amountsOf(steps, ofTarget),
      };
      return [name, info];
    }),
  );
}

function isSkippedAtTimes({ probability = 1, flag, unlessFlag, ifValue }: StepConfig): boolean {
  return probability < 1 || (flag ?? unlessFlag ?? ifValue) !== undefined;
}

function amountsOf(steps: Steps, ofTarget: (target: string) => Amounts): Amounts {
  const total = { added: 0, subtracted: 0 };
  for (const [step] of listSteps(steps, [])) {
    const { call, update, add = 1, parallel = [], repeat = 1, batch = 1 } = step;
    const parts = [step.steps ?? [], ...parallel].map((inner) => amountsOf(inner, ofTarget));
    // The write of an update can cause further updates, through the store's outbox.
    if ((call ?? update) !== undefined) parts.push(ofTarget((call ?? update)!));
    if (update !== undefined) parts.push({ added: Math.max(add, 0), subtracted: Math.max(-add, 0) });
    const net = parts.reduce((sum, { added, subtracted }) => sum + added - subtracted, 0);
    const runs = isSkippedAtTimes(step) && net !== 0 ? NaN : Math.ceil(repeat / batch);
    for (const { added, subtracted } of parts) {
      total.added += runs * added;
      total.subtracted += runs * subtracted;
    }
  }
  return total;
}

/** Adds the resolved call targets to the options. `written` lists the option keys that the scenario sets. */
export function linkService(
  options: ServiceOptions,
  linked: Linked,
  written: readonly string[],
): ServiceOptions {
  const hasNoCommonWork = options.endpoints !== undefined && !written.includes("serviceTime");
  return { ...options, linked, ...(hasNoCommonWork && { serviceTime: { kind: "constant", us: 0 } }) };
}

const callsByOptions = new WeakMap<ServiceOptions, readonly SystemCall[]>();

export function serviceCalls(options: ServiceOptions): readonly SystemCall[] {
  const calls = callsByOptions.get(options) ?? describeCalls(options);
  callsByOptions.set(options, calls);
  return calls;
}

function describeCalls(options: ServiceOptions): readonly SystemCall[] {
  const { sites, edges, steps } = planOf(options);
  const names = Object.keys(options.endpoints ?? {});
  const withFallback = new Set(names.filter((name) => hasFallback(options, name)));
  const byKind = Map.groupBy(names, (name) => kindOf(options, name));
  const groupOf = (site: CallSite): string =>
    `${kindOf(options, site.from)} ${kindSent(options, site)} ${edges[site.edge]!.to}`;
  const certainCallers = new Map(
    Array.from(Map.groupBy(sites.filter(isAlwaysMade), groupOf), ([group, members]) => [
      group,
      new Set(members.map(({ from }) => from)).size,
    ]),
  );
  const tested = new Set(
    allSteps(options).flatMap(({ tests }) => (tests ? [...tests.at, "call"].join() : [])),
  );
  return sites.map((site): SystemCall => {
    const { at, from, target, use, probability, only, keySource, isFenced, isCached } = site;
    const { to: system, policy, policyAt } = edges[site.edge]!;
    if (use === "background")
      return { ...describeBackgroundCall({ call: target, policy }, at.slice(0, -1)), policyAt };
    const call = {
      at,
      system,
      endpoint: splitTarget(target).endpoint,
      probability,
      only,
      retriesByDefault: true as const,
      isCanceledBySibling: site.hasSiblings && options.cancellable,
      policy,
      policyAt,
    };
    const sends = kindSent(options, site);
    if (from === DEFAULT_ENDPOINT) return { ...call, sends, only: sends === "reads" ? sends : only };
    const kind = kindOf(options, from);
    // All reads (or all writes) are certain to call a system only if every read (or write) endpoint always calls it.
    const isCertain = certainCallers.get(groupOf(site)) === byKind.get(kind)!.length;
    const step = steps[site.step]!;
    const deletes = step.kind === "call" && step.deletes;
    const isReplaced =
      use !== "call" ||
      deletes === true ||
      keySource !== undefined ||
      (sends === "reads" && site.isSkippable && withFallback.has(from));
    return {
      ...call,
      from,
      use,
      ...(use === "lease" && { lease: leaseOf(options, site) }),
      usesCas: step.kind === "lease" || (step.kind === "update" && step.usesCas),
      keySource,
      isFenced,
      isCached,
      ...(tested.has(at.join()) && { isTested: true }),
      ...(deletes && { deletes }),
      isOptional: site.isOptional,
      sends,
      only: sends === "reads" ? sends : kind,
      isConditional: !isCertain || !isAlwaysMade(site) || (sends === "reads" && kind !== "reads"),
      changesOperation: isReplaced && (sends !== "reads" || kind === "reads"),
    };
  });
}

function leaseOf(options: ServiceOptions, { step }: CallSite): NonNullable<SystemCall["lease"]> {
  const { name, lock } = planOf(options).steps[step] as StepOf<"lease">;
  return { name, perKey: lock.perKey };
}

function isAlwaysMade({ probability = 1, isSkippable }: CallSite): boolean {
  return probability === 1 && !isSkippable;
}

function hasFallback({ endpoints }: ServiceOptions, name: string): boolean {
  return visitSteps(endpoints![name], []).some(
    ({ step }) => step.optional === true || step.fallback !== undefined,
  );
}

function kindOf({ linked }: ServiceOptions, endpoint: string): SystemCall["only"] {
  const f = linked?.endpoints[endpoint];
  return f && `${f}s`;
}

function kindSent(options: ServiceOptions, { use, target, from }: CallSite): SystemCall["sends"] {
  if (use === "update" || use === "lease") return "both";
  const { f } = resolveTarget(options, target, from);
  return f && `${f}s`;
}

export function isTransparent({ forwardSession, calls }: ServiceOptions): boolean {
  const [first, ...others] = calls.flat();
  return (
    forwardSession &&
    first !== undefined &&
    others.length === 0 &&
    (first.only ?? first.probability) === undefined
  );
}

/**
 * Returns the service time and calls that all requests have in common. For a service with `endpoints`, this includes no
 * calls.
 */
export function requestPathOf({ serviceTime, calls }: ServiceOptions): RequestPath {
  return {
    serviceTime,
    steps: calls.map((step) => step.map((call) => ({ ...call, to: splitTarget(call.to).system }))),
  };
}

/**
 * Returns the service's unfinished work: the calls in flight, and the writes that each request may still make. Finished
 * calls are omitted, because they are not retried.
 */
export function pendingCalls({ jobs, rpc, plan, options }: ServiceState): PendingUpdate[] {
  const writes = plan.sites.filter((site) => site.only !== "reads" && kindSent(options, site) !== "reads");
  const requests = jobs.items.flatMap((job) => {
    if (job === undefined || (job.hasLeft && job.tasks === 0)) return [];
    const { session, id, f, key, value, operationId, endpoint } = job.request;
    const remaining = writes.filter(({ from, step }) =>
      from === DEFAULT_ENDPOINT ? !job.hasLeft && step > job.lastCall : from === (endpoint ?? from),
    );
    return { session, id, f, key, value, operationId, to: remaining.map(({ edge }) => plan.edges[edge]!.to) };
  });
  return [...requests, ...callsInProgress(rpc)];
}
