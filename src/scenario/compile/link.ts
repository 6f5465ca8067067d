/** Resolves the endpoints that systems and clients call, and reports the calls that no endpoint can serve. */
import { MAX_REPORTED_ERRORS, formatList, pushAll } from "../../base/index.ts";
import { splitTarget, type DeepCheck, type Linked, type SystemCall } from "../../runtime/index.ts";
import { KEY_VALUE_OPERATIONS, type EndpointMix } from "../../workloads/index.ts";
import { unknownAt, type Diagnostic } from "../parse/diagnostic.ts";
import type { Sections } from "../parse/parsed-sections.ts";
import { valueAtPath, type Path } from "../parse/source-location.ts";
import { programs, schemaSupport } from "../programs.ts";
import { batchKeyUses } from "../topology/batches.ts";
import { EndpointGraph, formatSite, isAccess, isAsync } from "../topology/endpoints.ts";
import { systemsOf, unsupportedBy, type System } from "../topology/systems.ts";
import { cachedReads, checkCachedWrites } from "./cached-reads.ts";
import { workloadOf } from "./workload.ts";

/** The keys of a client group or workload that can name endpoints. */
interface Caller {
  readonly calls?: string;
  readonly rate?: unknown;
  readonly thinkTime?: unknown;
  readonly mix?: Readonly<Record<string, number | undefined>>;
  readonly script?: readonly { readonly client: string; readonly call?: string; readonly key?: string }[];
}

/**
 * Returns the sections with each system's options linked (see `ProgramEntry.link`), and with each client's endpoints
 * converted to reads and writes.
 *
 * @param data - The scenario as written, before defaults are applied. Used to find the keys that it sets explicitly.
 */
export function linkSections(
  sections: Sections,
  data: unknown,
): { readonly values: Sections; readonly problems: readonly Diagnostic[] } {
  const systems = systemsOf(sections);
  const linker = new Linker(new EndpointGraph(systems), data, sections);
  const { cluster, services, workload, clients } = sections;
  const settings = systems.map((system) => [system.name, linker.linkSystem(system)] as const);
  const values = {
    ...sections,
    ...(cluster && { cluster: settings[0]![1] }),
    ...(services && { services: Object.fromEntries(settings.filter(([name]) => name !== undefined)) }),
    ...(workload && { workload: linker.linkClients(workload, ["workload"]) }),
    ...(clients && {
      clients: Object.fromEntries(
        Object.entries(clients).map(([name, group]) => [name, linker.linkClients(group, ["clients", name])]),
      ),
    }),
  };
  return {
    values,
    problems: [
      ...linker.problems,
      ...linker.checkRecursion(systems),
      ...linker.checkLeases(systems),
      ...linker.checkBatches(systems),
      ...checkSizedSystems(systems),
    ],
  };
}

/** Reports the options that name a system without a size (see `Context.sizeOf`). */
function checkSizedSystems(systems: readonly System[]): Diagnostic[] {
  const uses = systems.flatMap(({ settings: { program, options }, optionsAt }) =>
    (programs[program]!.sizedSystems?.(options) ?? []).map(({ at, system }) => ({
      path: [...optionsAt, ...at],
      system,
    })),
  );
  if (uses.length === 0) return [];
  const sized = systems.flatMap(({ name, program, settings }) =>
    programs[settings.program]!.isManageable === true || program.forwarding?.queueLength !== undefined
      ? (name ?? [])
      : [],
  );
  return uses
    .filter(({ system }) => !sized.includes(system))
    .map(({ path, system }) =>
      systems.some(({ name }) => name === system)
        ? {
            path,
            problem: `"${system}" has no size; name a queue, a stream or a service that is not sharded`,
            found: system,
            accepted: sized,
          }
        : unknownAt(path, "system", system, sized),
    );
}

function isStore({ program }: System): boolean {
  return program.store?.contents !== undefined;
}

class Linker {
  readonly problems: Diagnostic[] = [];
  readonly #graph: EndpointGraph;
  readonly #data: unknown;
  readonly #sections: Sections;
  /** The program and callees of each system that has been linked. */
  readonly #callers = new Set<string>();
  #knownReadLogs: ReadonlySet<string | undefined> | undefined;

  constructor(graph: EndpointGraph, data: unknown, sections: Sections) {
    this.#graph = graph;
    this.#data = data;
    this.#sections = sections;
  }

  /** Returns the names of the systems whose log another system reads. */
  #readLogs(): ReadonlySet<string | undefined> {
    return (this.#knownReadLogs ??= new Set(
      systemsOf(this.#sections).flatMap((one) =>
        this.#graph.callsOf(one).flatMap(({ readsLog, system }) => (readsLog ? system : [])),
      ),
    ));
  }

  linkSystem(system: System): System["settings"] {
    const graph = this.#graph;
    const { settings, optionsAt } = system;
    const calls = graph.callsOf(system);
    for (const call of calls) {
      this.#checkCall(system, call);
      if (call.usesCas === true) this.#checkCas(system, call);
      if (call.use === "lease") this.#checkLeaseStore(system, call);
      if (call.deepCheck !== undefined)
        this.#checkDeepCheck(graph.system(call.system)!, call.deepCheck, optionsAt);
    }
    for (const check of settings.replicaSet?.deepChecks ?? [])
      this.#checkDeepCheck(system, check, system.path);
    const { link } = programs[settings.program]!;
    if (link === undefined) return settings;
    pushAll(this.problems, checkCachedWrites(system, graph));
    const initialEntries = system.program.forwarding?.initialEntries?.(settings.options);
    const caller = [settings.program, ...calls.map((call) => call.system)].join();
    const linked: Linked = {
      system: system.name,
      ...(this.#callers.has(caller) && { isLaterCaller: true }),
      ...(this.#readLogs().has(system.name) && { isLogRead: true }),
      targets: Object.fromEntries(
        calls.map(({ system: name, endpoint }) => {
          const callee = graph.system(name)!;
          return [formatSite({ system: callee, endpoint }), graph.resolve(callee, endpoint)];
        }),
      ),
      endpoints: Object.fromEntries(
        Array.from(graph.endpointsOf(system)?.keys() ?? [], (endpoint) => [
          endpoint,
          graph.accessOf({ system, endpoint }),
        ]),
      ),
      ...(initialEntries !== undefined && {
        cached: cachedReads(system, initialEntries, graph, this.#sections),
      }),
      ...(valueAtPath(this.#data, ["schemas"]) !== undefined && {
        resolutions: schemaSupport?.linkSchemas(this.#sections) ?? null,
      }),
    };
    this.#callers.add(caller);
    return { ...settings, options: link(settings.options, linked, this.#keysAt(optionsAt)) };
  }

  /** Checks that `target` can serve a health check as a read. */
  #checkDeepCheck(target: System, { at, endpoint }: DeepCheck, optionsAt: Path): void {
    const graph = this.#graph;
    const path = [...optionsAt, ...at];
    if (graph.resolve(target, endpoint).f === "write" || graph.reachedBy(target, "reads").some(isAsync))
      this.problems.push({
        path,
        problem: `a health check must only read, but a call to "${formatSite({ system: target, endpoint })}" writes`,
        found: endpoint,
        accepted: ["an endpoint that does not write"],
      });
    else if (endpoint === "read" && !graph.hasEndpoint(target, endpoint))
      this.#checkOperation(target, endpoint, path);
    else this.#checkEndpoint(target, endpoint, path, false, ["read"]);
  }

  /** Reports a lease in a store with an outbox, which would publish every claim and release as a change. */
  #checkLeaseStore(system: System, call: SystemCall): void {
    const graph = this.#graph;
    const publisher = graph
      .reachedBy(graph.system(call.system)!)
      .find((one) => isStore(one) && graph.callsOf(one).length > 0);
    if (publisher !== undefined)
      this.problems.push({
        path: [...system.optionsAt, ...call.at],
        problem: `"${publisher.name}" publishes its changes, and would publish the lease's records too; keep the lease in another store`,
        found: call.system,
      });
  }

  /** Reports a cycle of synchronous calls, in which no request would ever get a response. */
  checkRecursion(systems: readonly System[]): Diagnostic[] {
    const graph = this.#graph;
    for (const system of systems)
      for (const endpoint of graph.endpointsOf(system)?.keys() ?? [undefined])
        graph.accessOf({ system, endpoint });
    if (graph.cycle === undefined) return [];
    const { from, call } = graph.cycle.at(-1)!;
    const callees = graph.cycle.map(({ to }) => formatSite(to));
    const chain = callees.length > 10 ? [...callees.slice(0, 5), "…", callees.at(-1)!] : callees;
    const effect = graph.cycle.some((hop) => hop.call.from !== undefined)
      ? "the recursion is unbounded"
      : "no request in this cycle would ever get a response";
    return [
      {
        path: [...from.system.optionsAt, ...call.at],
        problem: `"${callees.at(-1)}" calls ${chain.join(", which calls ")}: ${effect}`,
        found: formatSite({ system: graph.system(call.system)!, endpoint: call.endpoint }),
      },
    ];
  }

  /**
   * Reports services that declare a lease with the same name in the same store, but disagree on `perKey`. They would use
   * different records, and never exclude each other. All other settings concern only a service's own holders.
   */
  checkLeases(systems: readonly System[]): Diagnostic[] {
    const graph = this.#graph;
    const uses = systems.flatMap((system) =>
      graph.callsOf(system).flatMap(({ lease, system: callee, at }) => {
        if (lease === undefined) return [];
        const store = graph.reachedBy(graph.system(callee)!, "reads").find(isStore);
        return store === undefined ? [] : [{ ...lease, system, store, at }];
      }),
    );
    return Array.from(Map.groupBy(uses, ({ name, store }) => `${name} ${store.name}`).values()).flatMap(
      (same) => {
        const [keyed, whole] = [true, false].map((perKey) => same.find((use) => use.perKey === perKey));
        if (keyed === undefined || whole === undefined) return [];
        return {
          path: [...keyed.system.optionsAt, ...keyed.at.slice(0, -1), "perKey"],
          atKey: true,
          problem: `the lease "${keyed.name}" in "${keyed.store.name}" has \`perKey\` in "${keyed.system.name}" but not in "${whole.system.name}", so they would not exclude each other`,
          found: "perKey",
          accepted: ["the same `perKey` in both services", "another name for one of the leases"],
        };
      },
    );
  }

  /** Reports each `update` that a batched call reaches. It would change one key for the whole batch. */
  checkBatches(systems: readonly System[]): Diagnostic[] {
    return batchKeyUses(systems, this.#graph)
      .filter(({ kind }) => kind === "update")
      .map(({ path, sender }) => ({
        path,
        atKey: true,
        problem: `\`update\` changes one key, so it cannot handle a \`batch\` of items from "${sender}"; remove \`batch\`, or update one \`key\``,
        found: "update",
      }));
  }

  linkClients<T extends object>(group: T, path: Path): T {
    const { calls, rate, thinkTime, script = [] } = group as Caller;
    const { system: name, endpoint } =
      calls === undefined ? { system: undefined, endpoint: undefined } : splitTarget(calls);
    const system = this.#graph.system(name);
    const renamed = name === undefined ? group : { ...group, calls: name };
    if (system === undefined) return renamed;
    const kind = workloadOf(group).name;
    const isGenerated = (rate ?? thinkTime) !== undefined;
    if (kind !== "key-value") {
      if (endpoint !== undefined)
        this.problems.push({
          path: [...path, "calls"],
          problem: `the workload "${kind}" cannot call an endpoint`,
          found: calls!,
          accepted: [name],
        });
      else if (kind === "write-then-read")
        for (const f of ["write", "read"]) this.#checkOperation(system, f, [...path, "kind"]);
      else
        for (const service of this.#graph.servicesBehind(system))
          this.problems.push({
            path: [...path, "kind"],
            problem: `the workload "${kind}" cannot pass through "${service.name ?? "cluster"}", because that service has endpoints`,
            found: kind,
            accepted: ["key-value", "write-then-read"],
          });
      return renamed;
    }
    return {
      ...renamed,
      ...this.#linkMix(group, system, endpoint, path, isGenerated),
      script: script.map((entry, index) =>
        this.#linkScriptEntry(entry, system, index, [...path, "script", index]),
      ),
    };
  }

  /** Converts a `mix` to per-endpoint weights and to a total weight for each operation type. */
  #linkMix(
    { mix = {} }: Caller,
    system: System,
    called: string | undefined,
    path: Path,
    isGenerated: boolean,
  ) {
    const graph = this.#graph;
    const written = this.#keysAt([...path, "mix"]);
    const [service] = graph.servicesBehind(system);
    if (called !== undefined && written.length > 0)
      this.problems.push({
        path: [...path, "mix"],
        atKey: true,
        problem: `"mix" cannot be combined with an endpoint in "calls"`,
        found: "mix",
        accepted: [`calls: ${system.name}`],
      });
    const names = Array.from(graph.endpointsBehind(system));
    // If the clients also reach a store, keep their default mix of reads and writes.
    const isSole = written.length === 0 && names.length === 1 && !graph.reachedBy(system).some(isStore);
    const only = called ?? (isSole ? names[0] : undefined);
    if (only === undefined && written.length === 0) {
      if (service !== undefined && isGenerated)
        this.problems.push({
          path,
          atKey: true,
          problem: `"${service.name ?? "cluster"}" has ${names.length === 1 ? "an endpoint" : "several endpoints"}, so its clients need a "mix"`,
          accepted: [
            `mix: { ${names
              .slice(0, 3)
              .map((one) => `${one}: 1`)
              .join(", ")} }`,
          ],
        });
      return {};
    }
    const totals: Record<string, number> = { read: 0, write: 0, cas: 0 };
    const endpointMix: EndpointMix[number][] = [];
    for (const [key, weight] of only === undefined
      ? written.map((one) => [one, mix[one]!] as const)
      : [[only, 1] as const]) {
      const at = only === undefined ? [...path, "mix", key] : [...path, "calls"];
      const isOperation = !graph.hasEndpoint(system, key) && KEY_VALUE_OPERATIONS.includes(key);
      if (!isOperation) this.#checkEndpoint(system, key, at, only === undefined, KEY_VALUE_OPERATIONS);
      else if (weight > 0) this.#checkOperation(system, key, at, only === undefined);
      const f = isOperation ? key : (graph.resolve(system, key).f ?? (key === "read" ? key : "write"));
      totals[f] = (totals[f] ?? 0) + weight;
      endpointMix.push({ f, weight, ...(!isOperation && { endpoint: key }) });
    }
    return endpointMix.some(({ endpoint }) => endpoint !== undefined) || only !== undefined
      ? { mix: totals, endpointMix }
      : {};
  }

  #linkScriptEntry(
    entry: NonNullable<Caller["script"]>[number],
    system: System,
    index: number,
    path: Path,
  ): object {
    const { call, key = "x", ...rest } = entry;
    if (call === undefined) {
      const f = KEY_VALUE_OPERATIONS.find((one) => one in entry)!;
      this.#checkOperation(system, f, [...path, f], true);
      return entry;
    }
    this.#checkEndpoint(system, call, [...path, "call"], false, []);
    const isRead = this.#graph.resolve(system, call).f === "read";
    return {
      ...rest,
      endpoint: call,
      ...(isRead ? { read: key } : { write: [key, `${entry.client}-${index + 1}`] }),
    };
  }

  #checkCall(caller: System, call: SystemCall): void {
    const graph = this.#graph;
    const { endpoint, from, use } = call;
    const callee = graph.system(call.system)!;
    const path = [...caller.optionsAt, ...call.at];
    const found = formatSite({ system: callee, endpoint });
    const report = (problem: string, accepted: readonly string[]): void =>
      void this.problems.push({ path, problem, found, accepted });
    const reached = graph.reachedBy(callee);
    const stores = reached.filter(isStore);
    if (use === "update" || use === "lease") {
      const read = graph.reachedBy(callee, "reads");
      if (!read.some(isStore) || read.some((one) => isAsync(one) || graph.endpointsOf(one) !== undefined))
        report(
          `${use === "lease" ? "a lease" : "an update"} requires a store, but "${found}" is neither a store nor a proxy for one`,
          [],
        );
    } else if (isAccess(endpoint) && !graph.hasEndpoint(callee, endpoint)) {
      if (endpoint === "read" && isAsync(callee))
        report(`"${callee.name}" accepts only messages, so it cannot be read`, [callee.name!]);
      else if (endpoint === "read" && (isAsync(caller) || isStore(caller)))
        report("messages are delivered as writes, so a consumer cannot be a `read` endpoint", [callee.name!]);
      else this.#checkOperation(callee, endpoint, path);
    } else if (endpoint === "delete" && stores.length > 0 && !graph.hasEndpoint(callee, endpoint)) {
      report("a delete is a kind of write", [`{ call: ${callee.name}.write, delete: true }`]);
    } else if (endpoint !== undefined) {
      this.#checkEndpoint(callee, endpoint, path, false, stores.length > 0 ? ["read", "write"] : []);
    } else if (from !== undefined) {
      const ambiguous = graph.servicesBehind(callee).find((service) => graph.endpointsOf(service)!.size > 1);
      if (ambiguous !== undefined)
        report(
          `"${ambiguous.name}" has several endpoints, so this call must name one`,
          Array.from(graph.endpointsOf(ambiguous)!.keys(), (name) => `${found}.${name}`),
        );
      else if (stores.length > 0 && graph.resolve(callee, undefined).f === undefined)
        report(`a call to "${found}" must state whether it reads or writes`, [
          `${found}.read`,
          `${found}.write`,
        ]);
    }
    const access = graph.accessOfCall(call);
    if (use === "background") {
      if (access === "write")
        report(`the call of \`${call.at[0]}\` is a read, but a call to "${found}" writes`, []);
    } else if (
      from !== undefined &&
      access === "write" &&
      graph.endpointsOf(caller)!.get(from)!.readOnly === true
    )
      report(`the endpoint "${from}" is \`readOnly\`, but this step writes`, []);
    if (call.isTested === true && (access !== "read" || !graph.reachedBy(callee, "reads").some(isStore)))
      report(`\`ifValue\` tests this call, but "${found}" is not a read of a store or of a proxy for one`, [
        "a read of a store, such as db.read",
      ]);
    const hasOwnSteps = reached.some((one) => graph.endpointsOf(one) !== undefined);
    if (call.deletes === true && (access !== "write" || stores.length === 0 || hasOwnSteps))
      report(
        `\`delete\` applies to this call, but "${found}" is not a write to a store or to a proxy for one`,
        ["a write to a store, such as db.write"],
      );
    if (call.isCached === true && access === "write")
      report(
        "this step writes, and a hit in `cache` would discard the write; cache only the steps that read",
        [],
      );
    const buffer = reached.find(({ program, settings }) =>
      program.forwarding?.defersWrites?.(settings.options),
    );
    if (call.isFenced === true && buffer !== undefined)
      report(
        `this call carries a fencing token, but "${buffer.name}" acknowledges writes before a store can check the token`,
        ["fencing: false"],
      );
    const unfenced = stores.find(({ program }) => program.server?.checksFences !== true);
    if (call.isFenced === true && unfenced !== undefined)
      report(
        `this call carries a fencing token, but "${unfenced.name}" runs the program "${unfenced.program.name}", which does not support fencing`,
        ["fencing: false", "a store that totally orders its writes, such as single-node or raft"],
      );
  }

  /** Checks that a compare-and-set is supported by its store and by every proxy in front of that store. */
  #checkCas(caller: System, { system, at, use }: SystemCall): void {
    const rejecting = this.#graph
      .reachedBy(this.#graph.system(system)!, "reads")
      .find((one) => unsupportedBy(one).operations.includes("cas"));
    if (rejecting === undefined) return;
    const { setting } = unsupportedBy(rejecting);
    const isLease = use === "lease";
    this.problems.push({
      path: [...caller.optionsAt, ...(isLease ? at : [...at.slice(0, -1), "write"])],
      problem: `${isLease ? "a lease" : "`write: cas`"} requires compare-and-set, but "${rejecting.name}" runs the program "${rejecting.program.name}", which does not support it${setting === undefined ? "" : ` with \`${setting}\``}`,
      found: isLease ? system : "cas",
      accepted: [...(isLease ? [] : ["plain"]), "a store with compare-and-set, such as single-node or raft"],
    });
  }

  /**
   * Checks that every service that a request to `system` for the endpoint `name` can reach has it. `others` lists additional valid names for the
   * diagnostic.
   */
  #checkEndpoint(system: System, name: string, path: Path, atKey: boolean, others: readonly string[]): void {
    const graph = this.#graph;
    const lacking = graph.hasEndpoint(system, name)
      ? graph.servicesBehind(system, "any", name).find((one) => !graph.endpointsOf(one)!.has(name))
      : (graph.servicesBehind(system, "any", name)[0] ?? graph.servicesBehind(system)[0] ?? system);
    if (lacking === undefined) return;
    // Only the first problems list the endpoints, of which there can be thousands.
    if (this.problems.length >= MAX_REPORTED_ERRORS)
      return void this.problems.push({ path, atKey, problem: `unknown endpoint "${name}"`, found: name });
    const known = this.#graph.endpointsOf(lacking)?.keys();
    const noun = known === undefined ? "operation" : "endpoint";
    const unknown = unknownAt(path, noun, name, known ?? others);
    const where =
      lacking.name === undefined
        ? ""
        : known === undefined
          ? `: "${lacking.name}" has no endpoints`
          : ` of "${lacking.name}"`;
    this.problems.push({ ...unknown, atKey, problem: unknown.problem + where });
  }

  /**
   * Checks that every service behind `system` can serve an operation that names no endpoint. Such a request goes to the
   * endpoint with the operation's name, or to the service's only endpoint.
   */
  #checkOperation(system: System, f: string, path: Path, atKey = false): void {
    const [kind, routed] = f === "read" ? (["reads", f] as const) : (["any", "write"] as const);
    for (const service of this.#graph.servicesBehind(system, kind, routed)) {
      const names = Array.from(this.#graph.endpointsOf(service)!.keys());
      const endpoint = names.length === 1 ? names[0] : names.find((name) => name === f);
      if (
        endpoint !== undefined &&
        (this.#graph.accessOf({ system: service, endpoint }) ?? f) === f &&
        isAccess(f)
      )
        continue;
      const problem = `"${service.name ?? "cluster"}" has no endpoint for "${f}"; it has ${formatList(names)}`;
      this.problems.push({ path, atKey, problem, found: f, accepted: names, names });
    }
  }

  #keysAt(path: Path): string[] {
    return Object.keys(valueAtPath(this.#data, path) ?? {});
  }
}
