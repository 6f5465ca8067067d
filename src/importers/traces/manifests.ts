/** Adds what Kubernetes workloads, HorizontalPodAutoscalers and Istio VirtualServices state to an imported system. */
import { LineCounter, parseAllDocuments } from "yaml";
import {
  addToGroup,
  asRecord,
  err,
  formatDuration,
  formatList,
  isDeepEqual,
  isRecord,
  ok,
  pluralize,
  sum,
  type InputError,
  type Result,
} from "../../base/index.ts";
import { valueAtPath } from "../../scenario/index.ts";
import { UNLIMITED, type ImportedService, type Model } from "./model.ts";
import { FAILURES, type PolicyBounds } from "./policies.ts";
import { listOf } from "./span-formats.ts";
import {
  durationUsOf,
  findingOf,
  measured,
  sectionOf,
  valueOf,
  type Finding,
  type Findings,
} from "./setting.ts";

export interface Manifest {
  readonly kind: string;
  readonly name: string;
  /** Empty if the object does not state it. */
  readonly namespace: string;
  readonly spec: Readonly<Record<string, unknown>>;
}

type Container = Readonly<Record<string, unknown>>;

export const MAX_MANIFEST_LENGTH = 1 << 24;

/** Returns whether the start of a file is that of Kubernetes objects, in YAML or JSON. */
export const isManifest = (head: string): boolean =>
  /(?:^|[{,-])[ \t]*"?apiVersion"?:/m.test(head) && !/"(?:traceI[dD]|resourceSpans|batches)"/.test(head);

export function readManifests(file: string, text: string): Result<Manifest[], InputError[]> {
  if (text.length > MAX_MANIFEST_LENGTH)
    return err([
      { file, line: 0, column: 0, problem: `a manifest can have at most ${MAX_MANIFEST_LENGTH} characters` },
    ]);
  const lineCounter = new LineCounter();
  const objects: unknown[] = [];
  for (const document of parseAllDocuments(text, {
    lineCounter,
    prettyErrors: false,
    merge: true,
    logLevel: "error",
  })) {
    const fail = (offset: number, reason: string): Result<never, InputError[]> => {
      const { line, col: column } = lineCounter.linePos(offset);
      return err([{ file, line, column, problem: `this manifest is not valid YAML: ${reason}` }]);
    };
    const template = /^[^#\n"']*\{\{[-. ]/m.exec(text.slice(document.range[0], document.range[2]));
    const [error] = document.errors;
    if (template !== null && (error !== undefined || /\.(?:Values|Release)\./.test(template.input)))
      return fail(
        document.range[0] + template.index,
        "it is a template. Render it first, as with `helm template`",
      );
    if (error !== undefined) return fail(error.pos[0], error.message);
    try {
      objects.push(document.toJS());
    } catch (caught) {
      return fail(document.range[0], (caught as Error).message);
    }
    if (typeof objects.at(-1) === "string")
      return fail(
        document.range[0],
        "a document is plain text instead of an object. The file may be truncated",
      );
  }
  return ok(
    objects
      .flatMap((object) => (Array.isArray(asRecord(object)["items"]) ? asRecord(object)["items"] : object))
      .filter(isRecord)
      .map(({ kind, metadata, spec }) => ({
        kind: textOf(kind) || "objects without a kind",
        name: textOf(asRecord(metadata)["name"]),
        namespace: textOf(asRecord(metadata)["namespace"]),
        spec: asRecord(spec),
      })),
  );
}

const textOf = (value: unknown): string => (typeof value === "string" ? value : "");
const countOf = (value: unknown): number | undefined =>
  Number.isSafeInteger(value) && (value as number) >= 0 ? (value as number) : undefined;
const secondsOf = (value: unknown): string | undefined =>
  countOf(value) === undefined ? undefined : `${countOf(value)!}s`;
const withoutUndefined = (record: Record<string, unknown>): Record<string, unknown> =>
  Object.fromEntries(Object.entries(record).filter(([, value]) => value !== undefined));

const WORKLOADS = new Set(["Deployment", "StatefulSet"]);
const COMPONENT_LABELS = ["app.kubernetes.io/component", "component", "tier", "role"];
const ONLY_CPU = "autoscaling needs a CPU utilization target and a CPU request for each container";
const PROBES = ["startupProbe", "readinessProbe", "livenessProbe"];
const SIDECAR =
  /proxy|sidecar|envoy|collector|fluent|filebeat|promtail|exporter|agent|\blog(?:s|ger|ging)?\b/;
/** The settings of a workload, a pod or a container that change its behavior under load or faults, but are not read. */
const UNREAD_SETTINGS = [
  "strategy",
  "updateStrategy",
  "minReadySeconds",
  "terminationGracePeriodSeconds",
  "affinity",
  "topologySpreadConstraints",
  "initContainers",
  "lifecycle",
];

/** Changes the settings of a model, and returns notes on what was used and what was ignored. */
export function applyManifests(model: Model, manifests: readonly Manifest[]): string[] {
  return new ManifestMerger(model).apply(manifests);
}

class ManifestMerger {
  readonly #model: Model;
  /** The services by the keys of their full names, and of their names without a namespace. */
  readonly #services = new Map<string, ImportedService[]>();
  /** Maps each workload's name to its service, its containers, and whether it is the service's only workload. */
  readonly #workloads = new Map<
    string,
    { service: ImportedService; containers: readonly Container[]; isOnly: boolean }
  >();
  /** The names of the workloads that have an autoscaler. */
  readonly #autoscaled = new Set<unknown>();
  /** The replicas that the manifests state. They are applied last, because that divides the limits among them. */
  readonly #replicas = new Map<ImportedService, { count: number; source: string }>();
  /** The route that applies to the calls from one system to another, by the names of both. */
  readonly #routes = new Map<string, Manifest>();
  readonly #ignored = new Map<string, string[]>();
  readonly #notes: string[] = [];

  constructor(model: Model) {
    this.#model = model;
    for (const service of model.services)
      for (const key of new Set([service.label, parseHost(service.label).name].map(keyOf)))
        addToGroup(this.#services, key, service);
  }

  apply(all: readonly Manifest[]): string[] {
    const manifests = this.#withoutRivals(all);
    const workloads = new Map<ImportedService, Manifest[]>();
    for (const manifest of manifests.filter(({ kind }) => WORKLOADS.has(kind))) {
      const service = this.#serviceOfWorkload(manifest);
      if (service === undefined) this.#ignore("no service in the traces has their name", manifest);
      else addToGroup(workloads, service, manifest);
    }
    for (const { kind, spec } of manifests)
      if (kind === "HorizontalPodAutoscaler")
        this.#autoscaled.add(valueAtPath(spec, ["scaleTargetRef", "name"]));
    for (const [service, own] of workloads) this.#applyWorkloads(service, this.#versionsOf(service, own));
    for (const manifest of manifests)
      if (manifest.kind === "HorizontalPodAutoscaler") this.#applyAutoscaler(manifest);
      else if (manifest.kind === "VirtualService") this.#applyRoutes(manifest);
      else if (!WORKLOADS.has(manifest.kind)) this.#ignore("their kinds are not read", manifest);
    for (const [service, { count, source }] of this.#replicas) this.#setReplicas(service, count, source);
    return [
      ...this.#notes,
      ...Array.from(
        this.#ignored,
        ([reason, items]) => `Ignored in the manifests, because ${reason}: ${formatList(items)}.`,
      ),
    ];
  }

  /** Drops duplicate objects. If a service has objects in several namespaces, keeps only those in the namespace that its name includes. */
  #withoutRivals(manifests: readonly Manifest[]): Manifest[] {
    const latest = new Map(manifests.map((one) => [idOf(one), one]));
    const kept = new Set(manifests.filter((one) => one.name === "" || latest.get(idOf(one)) === one));
    for (const one of manifests) if (!kept.has(one)) this.#ignore("a later object has the same name", one);
    const workloads = [...kept].filter(({ kind }) => WORKLOADS.has(kind));
    const serviceOf = (one: Manifest): ImportedService | undefined => {
      if (WORKLOADS.has(one.kind)) return this.#serviceOfWorkload(one);
      if (one.kind === "VirtualService") {
        const [first] = listOf(one.spec["http"]).flatMap(({ route }) => listOf(route));
        return this.#serviceNamed(textOf(valueAtPath(first, ["destination", "host"])));
      }
      const target = workloads.find(({ name }) => name === valueAtPath(one.spec, ["scaleTargetRef", "name"]));
      return target && this.#serviceOfWorkload(target);
    };
    for (const [service, own] of Map.groupBy([...kept], serviceOf))
      // A route can be in the namespace of a caller or a gateway, so routes are compared only with each other.
      for (const rivals of Map.groupBy(own, ({ kind }) => kind === "VirtualService").values()) {
        const namespaces = new Set(rivals.map(({ namespace }) => namespace).filter(Boolean));
        if (service === undefined) continue;
        const traced = parseHost(service.label).namespace ?? "";
        // The second part of a name such as `orders.api` is not a namespace if a workload has that whole name.
        const isElsewhere = (one: Manifest): boolean =>
          WORKLOADS.has(one.kind) &&
          ![one.namespace, ""].includes(traced) &&
          one.namespace !== "" &&
          ![statedNameOf(one), one.name].map(keyOf).includes(keyOf(service.label));
        if (namespaces.size < 2 && !rivals.some(isElsewhere)) continue;
        const reason =
          namespaces.has(traced) || namespaces.size < 2
            ? "the traces are from another namespace"
            : "they describe one service in several namespaces (pass only those of the traced one)";
        for (const one of rivals.filter(({ namespace }) => !namespaces.has(traced) || namespace !== traced)) {
          kept.delete(one);
          this.#ignore(reason, { ...one, name: `${one.namespace}/${one.name}` });
        }
      }
    return [...kept];
  }

  #ignore(reason: string, { kind, name }: Manifest, part?: string): void {
    addToGroup(this.#ignored, reason, `${part === undefined ? "" : `${part} of `}${kind} ${name}`.trim());
  }

  #settingsOf({ name }: ImportedService): Findings {
    return sectionOf(sectionOf(this.#model.settings, "services"), name);
  }

  /** Finds a service by its full name, or by a host name in the cluster. Namespaces must agree if both have one. */
  #serviceNamed(text: string): ImportedService | undefined {
    const same = (this.#services.get(keyOf(text)) ?? []).filter(({ label }) => keyOf(label) === keyOf(text));
    if (same.length > 0) return same.length === 1 ? same[0] : same.find(({ label }) => label === text);
    const { name, namespace } = parseHost(text);
    const candidates = this.#services.get(keyOf(name)) ?? [];
    const inNamespace = (wanted: string | undefined): ImportedService[] =>
      candidates.filter(({ label }) => parseHost(label).namespace === wanted);
    const found = [
      namespace === undefined ? candidates : inNamespace(namespace),
      inNamespace(undefined),
    ].find(({ length }) => length > 0);
    return found?.length === 1 ? found[0] : undefined;
  }

  #serviceOfWorkload(workload: Manifest): ImportedService | undefined {
    const labels = labelsOf(workload);
    const stated = statedNameOf(workload);
    // A stated name is not a host name, so `orders.worker` does not refer to `orders`.
    if (/^[^$]+\./.test(stated))
      return this.#services.get(keyOf(stated))?.find(({ label }) => keyOf(label) === keyOf(stated));
    return [stated, workload.name, labels["app.kubernetes.io/name"], labels["app"]]
      .map((one) => this.#serviceNamed(textOf(one)))
      .find(Boolean);
  }

  /** Returns the container that runs a service, or an empty one if several could. */
  #mainContainerOf(service: ImportedService, { name: workload, spec }: Manifest): Container {
    const isOwn = (text: string): boolean => text === workload || this.#serviceNamed(text) === service;
    const preferred = valueAtPath(spec, [
      "template",
      "metadata",
      "annotations",
      "kubectl.kubernetes.io/default-container",
    ]);
    const tests: ((container: Container) => boolean)[] = [
      () => true,
      ({ name }) => isOwn(textOf(name)),
      (container) => isOwn(statedNameIn(container)),
      ({ name }) => name === preferred,
      ({ image }) => isOwn(/([^/:@]*)(?:[:@][^/]*)?$/.exec(textOf(image))![1]!),
      ({ name }) => !SIDECAR.test(textOf(name)),
    ];
    return tests.map((test) => containersOf(spec).filter(test)).find(({ length }) => length === 1)?.[0] ?? {};
  }

  /** Leaves out the workloads that share a service's `app` label but are another component, such as its database. */
  #versionsOf(service: ImportedService, workloads: readonly Manifest[]): Manifest[] {
    const containerOf = (one: Manifest): string => textOf(this.#mainContainerOf(service, one)["name"]);
    const componentOf = (one: Manifest): string =>
      [containerOf(one), ...COMPONENT_LABELS.map((key) => textOf(labelsOf(one)[key]))].join();
    const isStated = (one: Manifest): boolean => this.#serviceNamed(statedNameOf(one)) === service;
    const main =
      workloads.find(isStated) ??
      workloads.find(({ name }) => this.#serviceNamed(name) === service) ??
      workloads.find((one) => this.#serviceNamed(containerOf(one)) === service);
    const isOneComponent = new Set(workloads.map(componentOf)).size === 1;
    const versions = workloads.filter(
      (one) =>
        isOneComponent || isStated(one) || (main !== undefined && componentOf(one) === componentOf(main)),
    );
    for (const one of workloads.filter((other) => !versions.includes(other)))
      this.#ignore(`only a label ties them to ${service.name}, and their components differ`, one);
    return versions;
  }

  /** Several workloads of one service are its versions. Their replicas add up, and the first probe of each kind applies to all. */
  #applyWorkloads(service: ImportedService, workloads: readonly Manifest[]): void {
    const settings = this.#settingsOf(service);
    const [first] = workloads;
    if (first === undefined) return;
    const source = `${first.kind} ${formatList(workloads.map(({ name }) => name))}`;
    const counts = workloads.map(({ spec }) => countOf(spec["replicas"]));
    // Without `replicas`, an autoscaler or Kubernetes' default of 1 decides, so the count in the traces stays.
    if (counts.some((count) => count !== undefined)) {
      const replicas = counts.reduce<number>((total, count = 1) => total + count, 0);
      if (replicas === 0) this.#ignore("a traced service must have a replica", first, "replicas: 0");
      else if (service.instances > 1 && this.#autoscaled.has(first.name))
        this.#ignore("the traces show the autoscaled replica count", first, "the replicas");
      else this.#replicas.set(service, { count: replicas, source });
    }
    for (const manifest of workloads) {
      const container = this.#mainContainerOf(service, manifest);
      const containers = containersOf(manifest.spec);
      this.#workloads.set(manifest.name, { service, containers, isOnly: workloads.length === 1 });
      for (const other of containers.filter((one) => one !== container && PROBES.some((key) => key in one)))
        this.#ignore(
          containers.includes(container)
            ? "only the probes of the service's own container are simulated"
            : "it is unclear which container runs the service (give that one its OTEL_SERVICE_NAME)",
          manifest,
          `the probes of container ${textOf(other["name"])}`,
        );
      const parts = [manifest.spec, asRecord(valueAtPath(manifest.spec, ["template", "spec"])), container];
      for (const key of UNREAD_SETTINGS.filter((one) => parts.some((part) => one in part)))
        this.#ignore("only the replicas and the probes of a workload are read", manifest, `\`${key}\``);
      if (valueAtPath(container, ["resources", "limits"]) !== undefined)
        this.#ignore("traces do not show CPU time or memory use", manifest, "the resource limits");
      for (const key of PROBES) {
        if (!isRecord(container[key])) continue;
        if ("tcpSocket" in container[key] || "exec" in container[key])
          this.#ignore(
            "a TCP or command probe does not queue with the requests, but a simulated one does",
            manifest,
            key,
          );
        else if (usesOtherPort(container[key], container))
          this.#ignore("a probe on a separate port may not queue with the requests", manifest, key);
        else if (settings.has(key))
          this.#ignore("an earlier workload of the same service has that probe", manifest, key);
        else settings.set(key, measured(probeOf(key, container[key]), `${manifest.kind} ${manifest.name}`));
      }
    }
  }

  #setReplicas(service: ImportedService, replicas: number, source: string): void {
    const settings = this.#settingsOf(service);
    const seen = findingOf(settings, "replicas");
    const before = (seen?.value as number | undefined) ?? 1;
    const isContradicted =
      seen?.basis === "lower bound" ? replicas < before : service.instances > 0 && replicas !== before;
    if (isContradicted)
      this.#notes.push(
        `The traces show ${pluralize(before, "replica")} of ${service.name}, but ${source} has ${replicas}. The scenario assumes ${replicas}.`,
      );
    settings.set(
      "replicas",
      isContradicted
        ? {
            value: replicas,
            basis: "assumed",
            detail: `${source}, but the traces show ${before}`,
            alternative: before,
          }
        : measured(replicas, source),
    );
    const limit = findingOf(settings, "concurrency")!;
    if (service.instances > 1 || replicas === before) return;
    // The limit was found for all replicas together.
    const share = (total: unknown): number => Math.ceil(((total as number) * before) / replicas);
    const pools = settings.has("pools") ? sectionOf(settings, "pools") : undefined;
    const divided = ({ value }: Finding): Finding => ({
      value: share(value),
      basis: "assumed",
      detail: `the traces show a total limit of ${value as number}, which is divided among the replicas and rounded up, to ${share(value) * replicas} in total`,
      alternative: value,
    });
    for (const [name, size] of pools ?? []) pools!.set(name, divided(size as Finding));
    const queue = findingOf(settings, "queueSize");
    if (queue !== undefined)
      settings.set("queueSize", { ...queue, value: share(queue.value), basis: "assumed" });
    settings.set(
      "concurrency",
      limit.basis === "assumed" && (limit.value as number) >= UNLIMITED
        ? {
            ...limit,
            ...(limit.atLeast !== undefined && { atLeast: share(limit.atLeast) }),
            alternative: share(limit.alternative),
          }
        : divided(limit),
    );
  }

  #applyAutoscaler(manifest: Manifest): void {
    const { scaleTargetRef, minReplicas, maxReplicas, metrics, behavior, targetCPUUtilizationPercentage } =
      manifest.spec;
    const workload = this.#workloads.get(textOf(asRecord(scaleTargetRef)["name"]));
    if (workload === undefined)
      return this.#ignore("their workloads are not among the manifests and the traces", manifest);
    if (!workload.isOnly) return this.#ignore("they scale only one version of a service", manifest);
    const cpu = listOf(metrics).find((metric) => valueAtPath(metric, ["resource", "name"]) === "cpu");
    const percent = countOf(
      listOf(metrics).length === 0
        ? (targetCPUUtilizationPercentage ?? 80)
        : valueAtPath(cpu, ["resource", "target", "averageUtilization"]),
    );
    const cpuRequest = cpuRequestOf(workload.containers);
    const [min, max] = [Math.max(1, countOf(minReplicas) ?? 1), countOf(maxReplicas) ?? 0];
    if (max < min) return this.#ignore("maxReplicas is missing or below minReplicas", manifest);
    const settings = this.#settingsOf(workload.service);
    const source = `HorizontalPodAutoscaler ${manifest.name}`;
    const replicas =
      this.#replicas.get(workload.service)?.count ??
      (findingOf(settings, "replicas")?.value as number | undefined) ??
      1;
    if (replicas < min || replicas > max)
      this.#replicas.set(workload.service, { count: Math.min(max, Math.max(min, replicas)), source });
    if (!percent || cpuRequest === undefined)
      return this.#ignore(ONLY_CPU, manifest, "the metrics and maxReplicas");
    if (listOf(metrics).length > 1) this.#ignore(ONLY_CPU, manifest, "the other metrics");
    settings.set("maxReplicas", measured(max, source));
    if (Object.values(asRecord(behavior)).some((one) => "tolerance" in asRecord(one)))
      this.#ignore("the default of 10% is used", manifest, "the tolerance");
    const rules = withoutUndefined({
      scaleUp: scalingRulesOf(asRecord(behavior)["scaleUp"]),
      scaleDown: scalingRulesOf(asRecord(behavior)["scaleDown"]),
    });
    const value = {
      metric: "cpu-utilization",
      target: `${percent}%`,
      cpuRequest,
      minReplicas: min,
      ...(isRecord(behavior) && { behavior: rules }),
    };
    settings.set("autoscale", measured(value, source));
    this.#notes.push(
      `The autoscaler of ${workload.service.name} counts all of its service time as CPU time, because traces do not show which part is. It omits the CPU time of sidecars. The real one may scale up at another load.`,
    );
  }

  #applyRoutes(manifest: Manifest): void {
    const routes = listOf(manifest.spec["http"]);
    // Envoy uses the first route that matches, so the routes after a catch-all have no effect.
    const route = routes.find(({ match }) => match === undefined || listOf(match).some(matchesAll));
    if (routes[0] !== route)
      this.#ignore("they apply to only some requests", manifest, "the routes with `match`");
    if (route !== undefined && route !== routes.at(-1))
      this.#ignore("an earlier route matches every request", manifest, "the later routes");
    if (routes.length === 0) this.#ignore("only HTTP routes are read", manifest);
    else
      for (const key of ["tcp", "tls"].filter((one) => one in manifest.spec))
        this.#ignore("only HTTP routes are read", manifest, `\`${key}\``);
    if (route === undefined) return;
    for (const key of Object.keys(route))
      if (!["name", "match", "route", "timeout", "retries"].includes(key))
        this.#ignore("only timeouts and retries of a route are read", manifest, `\`${key}\``);
    const destinations = listOf(route["route"]);
    if (destinations.length > 1)
      this.#ignore("the traces give the share of each destination", manifest, "the weights");
    const stated = policyOfRoute(route, `VirtualService ${manifest.name}`, (part) =>
      this.#ignore("their values are invalid or not simulated", manifest, part),
    );
    const rival = routes
      .slice(0, routes.indexOf(route))
      .map((one) => policyOfRoute(one, "", () => undefined))
      .find((one) => !isDeepEqual(valueOf(one), valueOf(stated)));
    const { gateways, hosts, exportTo } = manifest.spec;
    const isLocal = Array.isArray(exportTo) && exportTo.length > 0 && !exportTo.includes("*");
    const doubt = isLocal
      ? "`exportTo` limits the route to callers in some namespaces"
      : rival && "from the last route; the calls may match an earlier one with other values";
    const policy = doubt === undefined ? stated : withRival(stated, rival, doubt);
    if (policy.size === 0) return this.#ignore("their routes have no timeout or retries", manifest);
    const services = new Set(
      destinations.map(({ destination }) => this.#serviceNamed(textOf(asRecord(destination)["host"]))),
    );
    if (services.size === 0 || services.has(undefined))
      this.#ignore("no service in the traces has their name", manifest, "a destination");
    const isInMesh = !Array.isArray(gateways) || gateways.length === 0 || gateways.includes("mesh");
    const isAddressed = (service: ImportedService): boolean =>
      !Array.isArray(hosts) ||
      hosts
        .map(textOf)
        .some((host) => /^\*(?:$|.*\.local$)/.test(host) || this.#serviceNamed(host) === service);
    for (const service of services)
      for (const caller of service?.callers.keys() ?? []) {
        const label = this.#model.services.find(({ name }) => name === caller)?.label;
        // Without `mesh`, a route applies only to requests that enter through a gateway.
        const isIngress = label === undefined || /ingress|istio/i.test(label);
        if (isIngress || (isInMesh && isAddressed(service!)))
          this.#mergePolicy(caller, service!, policy, manifest);
        else
          this.#ignore(
            `their \`${isInMesh ? "hosts" : "gateways"}\` do not cover calls from ${caller}`,
            manifest,
          );
      }
  }

  /** A route replaces what is assumed or a lower bound, unless the traces contradict it. The application may set a measured value itself. */
  #mergePolicy(
    caller: string,
    { name, callers }: ImportedService,
    route: Findings,
    manifest: Manifest,
  ): void {
    const earlier = this.#routes.get(`${caller} ${name}`);
    if (earlier !== undefined)
      return this.#ignore(
        `VirtualService ${earlier.name} also covers the calls from ${caller} to ${name} (pass only the one that is in effect)`,
        manifest,
      );
    this.#routes.set(`${caller} ${name}`, manifest);
    const group = sectionOf(this.#model.settings, "clients").get(caller) as Findings | undefined;
    const [owner, key] =
      group === undefined
        ? [sectionOf(sectionOf(sectionOf(this.#model.settings, "services"), caller), "policies"), name]
        : [group, "policy"];
    const policy = sectionOf(owner, key);
    const bounds = callers.get(caller)!;
    for (const [part, finding] of bounds.hasTracedRetries ? withOuterRetries(route) : route) {
      const [seen, stated] =
        part === "retry"
          ? [attemptsOf(policy), attemptsOf(route)!]
          : [findingOf(policy, part), finding as Finding];
      const conflict =
        seen?.basis === "measured" && seen.value !== stated.value
          ? "other values"
          : conflictOf(part, route, seen, bounds);
      if (conflict !== undefined)
        this.#ignore(`the traces show ${conflict} for calls from ${caller}`, manifest, `the ${part} setting`);
      else if (part === "retry") policy.set(part, mergeRetry(policy, finding as Findings, bounds));
      else if (seen?.basis !== "measured") policy.set(part, withOwnPolicy(part, finding, seen));
    }
    const [timeout, deadline] = [findingOf(policy, "timeout"), findingOf(policy, "deadline")];
    if (deadline !== undefined && timeout?.basis === "assumed" && bounds.maxTimeoutUs === Infinity)
      policy.set(
        "timeout",
        withOwnPolicy("timeout", { ...timeout, value: deadline.value, alternative: undefined }, timeout),
      );
  }
}

/** Returns the retry settings of a route that agrees with the traces. If those show its attempts, what they measure stays. */
function mergeRetry(policy: Findings, route: Findings, bounds: PolicyBounds): Findings {
  const { retried, attemptsOnError, hasTracedRetries } = bounds;
  const seen = attemptsOf(policy);
  const merged = new Map(withOwnPolicy("retry", route, seen) as Findings);
  const retryOn = findingOf(merged, "retryOn");
  // Each recorded failure status becomes an `error` in the scenario, even a 503.
  if (retryOn !== undefined && retried.flat().includes("error"))
    merged.set("retryOn", { ...retryOn, value: [...new Set(["error", ...(retryOn.value as string[])])] });
  const attempts = findingOf(merged, "maxAttempts")!.value as number;
  if (attemptsOnError < attempts)
    merged.set("maxAttempts", {
      value: attempts,
      basis: "assumed",
      detail:
        "the route's, but the traces show errors with fewer attempts; it is not in effect if it covers their status",
      alternative: attemptsOnError,
    });
  const all = Object.values(FAILURES).flat();
  if (hasTracedRetries)
    for (const [key, { value }] of merged as Map<string, Finding>) {
      const isOpen = key === "retryOn" && !(value as string[]).includes("timeout");
      const detail = "the route's, but the application may make the recorded retries";
      if (key !== "maxAttempts")
        merged.set(key, { value, basis: "assumed", detail, ...(isOpen && { alternative: all }) });
    }
  if (seen?.basis !== "measured") return merged;
  const kept = [...sectionOf(policy, "retry")].filter(([, one]) => (one as Finding).basis === "measured");
  return new Map([...sectionOf(policy, "retry"), ...merged, ...kept]);
}

/** Marks a route's deadline as assumed, for calls whose retries have client spans and so can be the application's. */
function withOuterRetries(route: Findings): Findings {
  const deadline = findingOf(route, "deadline");
  if (deadline === undefined) return route;
  return new Map(route).set("deadline", {
    value: deadline.value,
    basis: "assumed",
    detail:
      "the route's timeout; it limits each attempt instead if the application makes the recorded retries",
    alternative: WITHOUT_POLICY["deadline"],
  });
}

/** Marks a route's policy as assumed, because the calls may match an earlier route, which is `rival`, or none. */
function withRival(policy: Findings, rival: Findings | undefined, detail: string): Findings {
  return new Map(
    Array.from(policy, ([key, one]): [string, Finding | Findings] => {
      const other = rival?.get(key) ?? (key === "deadline" ? rival?.get("timeout") : undefined);
      if (one instanceof Map) return [key, withRival(one, other as Findings | undefined, detail)];
      const alternative = (other as Finding | undefined)?.value ?? WITHOUT_POLICY[key];
      const isOpen = key in WITHOUT_POLICY && alternative !== one.value;
      return [key, { value: one.value, basis: "assumed", detail, ...(isOpen && { alternative }) }];
    }),
  );
}

/** The values that stand for a route without the setting. */
const WITHOUT_POLICY: Readonly<Record<string, unknown>> = { timeout: "30s", deadline: "30s", maxAttempts: 1 };

/**
 * Returns a part of a route's policy with the alternative that the caller has a policy of its own too. Its timeout
 * preempts a longer one, and its attempts multiply those of the route.
 *
 * @param seen - What the traces show about that part.
 */
function withOwnPolicy(
  part: string,
  stated: Finding | Findings,
  seen: Finding | undefined,
): Finding | Findings {
  const { alternative } = seen ?? {};
  const own = stated instanceof Map ? findingOf(stated, "maxAttempts")! : stated;
  if (alternative === undefined || own.alternative !== undefined) return stated;
  if (!(stated instanceof Map)) {
    const isShorter = part === "timeout" && durationUsOf(alternative) < durationUsOf(stated.value);
    return { ...stated, alternative: isShorter ? alternative : undefined };
  }
  // If the traces show retries, the route explains them.
  if (seen!.value !== 1) return stated;
  const product = (own.value as number) * (alternative as number);
  return new Map([...stated, ["maxAttempts", { ...own, alternative: product }]]);
}

const attemptsOf = (policy: Findings): Finding | undefined =>
  policy.has("retry") ? findingOf(sectionOf(policy, "retry"), "maxAttempts") : undefined;

/** Returns a phrase on what contradicts a part of a route's policy, if anything does. `seen` is its inferred value. */
function conflictOf(
  part: string,
  route: Findings,
  seen: Finding | undefined,
  bounds: PolicyBounds,
): string | undefined {
  if (part === "retry") {
    if ((seen?.value as number) > (attemptsOf(route)!.value as number)) return "more attempts";
    const retryOn = (findingOf(sectionOf(route, part), "retryOn")?.value ?? []) as string[];
    if (retryOn.includes("error") && bounds.attemptsOnError < (attemptsOf(route)!.value as number))
      return "errors with fewer attempts";
    const isCovered = bounds.retried.every((failures) => failures.some((one) => retryOn.includes(one)));
    return isCovered ? undefined : "retries of other failures";
  }
  const us = durationUsOf(findingOf(route, part)!.value);
  if (us < (part === "timeout" ? bounds.minTimeoutUs : bounds.minDeadlineUs)) return "later responses";
  return part === "timeout" && us > bounds.maxTimeoutUs ? "earlier timeouts" : undefined;
}

const idOf = ({ kind, namespace, name }: Manifest): string => `${kind} ${namespace}/${name}`;
const keyOf = (name: string): string => name.toLowerCase().replaceAll(/[^a-z\d]/g, "");

/** Splits a host name of the form `name.namespace` or `name.namespace.svc…`. Any other is a name without a namespace. */
function parseHost(host: string): { name: string; namespace: string | undefined } {
  const [, name = host, namespace] = /^([^.]+)\.([^.]+)(?:\.svc(?:\..+)?)?$/.exec(host) ?? [];
  return { name, namespace };
}

const containersOf = (spec: unknown): readonly Container[] =>
  listOf(valueAtPath(spec, ["template", "spec", "containers"]));

const labelsOf = ({ spec }: Manifest): Record<string, unknown> =>
  asRecord(valueAtPath(spec, ["template", "metadata", "labels"]));

/** Returns the service name that a container gives to the OpenTelemetry SDK, or "". */
function statedNameIn({ env }: Container): string {
  const variable = (key: string): string => textOf(listOf(env).find(({ name }) => name === key)?.["value"]);
  const [, attribute = ""] =
    /(?:^|,)\s*service\.name=([^,]*)/.exec(variable("OTEL_RESOURCE_ATTRIBUTES")) ?? [];
  return variable("OTEL_SERVICE_NAME") || attribute;
}

/** Prefers the name in a container that is not a sidecar. */
function statedNameOf({ spec }: Manifest): string {
  const isSidecar = ({ name }: Container): number => Number(SIDECAR.test(textOf(name)));
  const containers = containersOf(spec).toSorted((a, b) => isSidecar(a) - isSidecar(b));
  return containers.map(statedNameIn).find(Boolean) ?? "";
}

/** Returns whether a probe uses another port than the one on which its container appears to serve requests. */
function usesOtherPort(probe: Record<string, unknown>, container: Container): boolean {
  const ports = listOf(container["ports"]);
  const main = ports.find(({ name }) => /^(?:https?|http2|grpc|web)$/.test(textOf(name))) ?? ports[0];
  const { port } = asRecord(probe["httpGet"] ?? probe["grpc"]);
  return main !== undefined && port !== undefined && port !== main["name"] && port !== main["containerPort"];
}

/** Returns the cores that a pod requests. An autoscaler divides the usage by them, and needs a request in each container. */
function cpuRequestOf(containers: readonly Container[]): number | undefined {
  const cores = containers.map(({ resources }) => {
    const { requests, limits } = asRecord(resources);
    return coresOf(asRecord(requests)["cpu"] ?? asRecord(limits)["cpu"]) ?? NaN;
  });
  return sum(cores) > 0 ? Number(sum(cores).toPrecision(6)) : undefined;
}

/** The scenario's defaults are those of Kubernetes, in which 0 also selects the default. */
function probeOf(key: string, probe: Record<string, unknown>): Record<string, unknown> {
  return withoutUndefined({
    interval: secondsOf(probe["periodSeconds"] || undefined),
    timeout: secondsOf(probe["timeoutSeconds"] || undefined),
    failureThreshold: countOf(probe["failureThreshold"] || undefined),
    successThreshold: key === "readinessProbe" ? countOf(probe["successThreshold"] || undefined) : undefined,
    initialDelay: secondsOf(probe["initialDelaySeconds"] || undefined),
  });
}

function coresOf(quantity: unknown): number | undefined {
  const cores = typeof quantity === "number" ? quantity : Number(textOf(quantity).replace(/m$/, "e-3"));
  return cores > 0 ? cores : undefined;
}

function scalingRulesOf(rules: unknown): Record<string, unknown> | undefined {
  if (!isRecord(rules)) return undefined;
  const policies = listOf(rules["policies"]).map(({ type, value, periodSeconds }) => ({
    type: type === "Pods" ? "replicas" : "percent",
    value,
    period: secondsOf(periodSeconds),
  }));
  return withoutUndefined({
    stabilizationWindow: secondsOf(rules["stabilizationWindowSeconds"]),
    policies: policies.length === 0 ? undefined : policies,
    selectPolicy: textOf(rules["selectPolicy"]).toLowerCase() || undefined,
  });
}

/** The failures that Envoy's retry conditions cover. An overloaded service that rejects a request responds with 503. */
const RETRY_CONDITIONS = new Map([
  ["5xx", ["error", "rejected", "timeout", "disconnected"]],
  ["gateway-error", ["rejected", "timeout", "disconnected"]],
  ["reset", ["timeout", "disconnected"]],
  ["reset-before-request", ["disconnected"]],
  ["connect-failure", ["disconnected"]],
  ["refused-stream", ["disconnected"]],
  ["unavailable", ["rejected"]],
  ["503", ["rejected"]],
  ["resource-exhausted", ["throttled"]],
  ["429", ["throttled"]],
  ["internal", ["error"]],
  ["500", ["error"]],
  ["deadline-exceeded", ["timeout"]],
  ["504", ["timeout"]],
]);
/** The conditions that Istio uses by default, as far as they are simulated. */
const DEFAULT_CONDITIONS = "connect-failure,refused-stream,unavailable";

function policyOfRoute(
  { timeout, retries }: Record<string, unknown>,
  source: string,
  ignore: (part: string) => void,
): Findings {
  const { attempts, perTryTimeout, retryOn, backoff, ...others } = asRecord(retries);
  for (const key of Object.keys(others)) ignore(`\`${key}\``);
  const durationOf = (key: string, value: unknown): string | undefined => {
    const us = durationUsOf(value);
    if (value !== undefined && Number.isNaN(us)) ignore(`\`${key}\``);
    // A timeout of 0 disables it.
    return us > 0 ? formatDuration(us) : undefined;
  };
  const policy: Findings = new Map();
  const [deadline, perTry] = [durationOf("timeout", timeout), durationOf("perTryTimeout", perTryTimeout)];
  const count = countOf(attempts ?? 0);
  // Each of the application's own attempts is a new request to the proxy, with a timeout of its own.
  const isSingle = !count && deadline !== undefined && !(durationUsOf(perTry) < durationUsOf(deadline));
  if (isSingle || perTry !== undefined) policy.set("timeout", measured(isSingle ? deadline : perTry, source));
  if (count && deadline !== undefined) policy.set("deadline", measured(deadline, source));
  if (!isRecord(retries)) return policy;
  if (count === undefined) ignore("`attempts`");
  if (count === undefined) return policy;
  const retry = sectionOf(policy, "retry").set(
    "maxAttempts",
    measured(count + 1, `${source}, whose attempts count only retries`),
  );
  if (count === 0) return policy;
  const failures = (textOf(retryOn) || DEFAULT_CONDITIONS).split(",").flatMap((condition) => {
    const known = RETRY_CONDITIONS.get(condition.trim());
    if (known === undefined) ignore(`the retry condition ${condition.trim()}`);
    return known ?? [];
  });
  const initial = durationOf("backoff", backoff) ?? "25ms";
  retry.set("initialBackoff", measured(initial, backoff === undefined ? "Envoy's default" : source));
  retry.set("maxBackoff", measured(formatDuration(10 * durationUsOf(initial)), "as in Envoy"));
  retry.set("jitter", measured("0%..100%", "as in Envoy"));
  if (failures.length === 0)
    retry.set("maxAttempts", measured(1, `${source} retries no failure that is simulated`));
  else retry.set("retryOn", measured([...new Set(failures)], source));
  return policy;
}

/** Returns whether one condition in the `match` of a route holds for every request. */
function matchesAll({ uri, ...others }: Readonly<Record<string, unknown>>): boolean {
  const { prefix, regex } = asRecord(uri);
  return (
    Object.keys(others).every((key) => key === "name") &&
    (uri === undefined || prefix === "/" || regex === ".*" || regex === "/.*")
  );
}
