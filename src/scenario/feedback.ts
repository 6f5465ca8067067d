import type { Scenario } from "./scenario.ts";
import { isSystem, settingsOf, Topology } from "./warnings/topology.ts";

/** The component options through which load can reduce capacity or add work. */
interface FeedbackOptions {
  readonly contention?: unknown;
  readonly ejects?: unknown;
  readonly checks?: unknown;
  readonly retries?: { readonly most?: number };
  readonly deliveries?: number;
  readonly expiries?: number;
  /** The preset, which the other options override. */
  readonly like?: FeedbackOptions;
}

/**
 * Describes the mechanisms through which a burst of load can reduce capacity or add load. With any of them, a system that looks
 * stable may be only metastable (Bronson et al., "Metastable failures in distributed systems", HotOS 2021).
 */
export function findFeedback(scenario: Scenario): string[] {
  const topology = new Topology(scenario);
  const ofSystems = topology.systems.flatMap(({ name = "cluster", program, settings }) => {
    const options = settings.options as FeedbackOptions;
    const { contention, ejects, checks, retries, like } = options;
    const isBalancer = program.name === "balancer";
    return [
      contention !== undefined && `contention in "${name}"`,
      isBalancer &&
        (ejects ?? checks ?? like?.ejects ?? like?.checks) !== undefined &&
        `ejection by "${name}"`,
      isBalancer && (retries?.most ?? like?.retries?.most ?? 0) > 0 && `retries by "${name}"`,
      program.name === "queue" && canRedeliver({ ...like, ...options }) && `redelivery by "${name}"`,
    ];
  });
  const ofCalls = topology.edges.flatMap(({ from, policy }) => {
    // Without a policy, a call is repeated after a default timeout.
    const retriesByDefault = isSystem(from)
      ? ["service", "cache"].includes(from.program.name)
      : settingsOf(from).retry;
    const retries = policy === undefined ? retriesByDefault : (policy.retry?.attempts ?? 1) > 1;
    const caller = `"${from.name ?? "workload"}"`;
    return [retries && `retries by ${caller}`, policy?.hedge !== undefined && `hedging by ${caller}`];
  });
  return Array.from(new Set([...ofSystems, ...ofCalls].filter((text) => typeof text === "string")));
}

/** With `expiries`, expired leases have a limit of their own. */
function canRedeliver({ deliveries = Infinity, expiries = deliveries }: FeedbackOptions): boolean {
  return deliveries > 1 || expiries > 1;
}
