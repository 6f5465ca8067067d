import * as z from "zod";
import { discoverySchema, recordsSchema } from "../../rpc/index.ts";
import { distribution, duration, wholeNumber, type Linked, type OptionProblem } from "../../runtime/index.ts";
import { servingLeaseSchema } from "../serving-lease.ts";

export const registryOptions = z.strictObject({
  records: recordsSchema
    .optional()
    .describe(
      "What each name resolves to: the ready replicas of a system, as in `{ shop: shop }` or `{ shop: standby }`, or a list of the named system's nodes, as in `{ db: [db2] }`. Each name is the name of a system that callers send requests to.",
    ),
  ttl: duration.optional().describe("Time for which an answer may be cached. Default: 30s."),
  negativeTtl: duration
    .optional()
    .describe("Time for which an answer without nodes may be cached (RFC 2308). Default: the `ttl`."),
  propagationDelay: duration
    .optional()
    .describe("Time until a change of a record or of its ready replicas appears in answers. Default: 0."),
  discovery: discoverySchema
    .optional()
    .describe("Another registry, whose answers this one caches. It replaces `records`."),
  resetTtl: z
    .boolean()
    .optional()
    .describe(
      "With `discovery`: whether a cached answer is passed on with its full TTL instead of its remaining TTL. Default: false.",
    ),
  lease: servingLeaseSchema
    .optional()
    .describe(
      "Lease that each replica renews by calling another system, such as the source of its records. See [Dependence on another system](discovery.md#dependence-on-another-system).",
    ),
  withoutLease: z
    .enum(["fail", "freeze"])
    .optional()
    .describe(
      "What a replica does while it has no `lease`: `fail` every lookup, or `freeze` its records and keep answering from them. Default: fail.",
    ),
  concurrency: wholeNumber(1, 100_000)
    .prefault(1)
    .describe("Number of lookups that a replica serves at a time."),
  serviceTime: distribution.prefault("0").describe("Service time of a lookup."),
  queueSize: wholeNumber(0)
    .optional()
    .describe(
      "Maximum number of waiting lookups. Additional lookups are dropped without an answer. Default: unlimited.",
    ),
});

export type RegistryOptions = z.output<typeof registryOptions> & { readonly linked?: Linked };

export const DEFAULT_TTL_US = 30_000_000;

/** Checks that the options describe either an authoritative registry or a caching registry. */
export function registryProblems(options: RegistryOptions): OptionProblem[] {
  const isCache = options.discovery !== undefined;
  if (!isCache && options.records === undefined) {
    const accepted = ["records: { shop: shop }", "discovery: another-registry"];
    return [
      { option: [], problem: "a registry requires `records` or `discovery`", found: "neither", accepted },
    ];
  }
  if (options.withoutLease !== undefined && options.lease?.ttl === undefined) {
    const problem = "`withoutLease` requires a `lease` with a `ttl`";
    return [
      {
        option: "withoutLease",
        problem,
        found: options.withoutLease,
        accepted: ["lease: { call: apiserver, ttl: 30s }"],
      },
    ];
  }
  const misplaced = isCache
    ? (["records", "ttl", "negativeTtl", "propagationDelay", "withoutLease"] as const)
    : (["resetTtl"] as const);
  return misplaced
    .filter((option) => options[option] !== undefined)
    .map((option) => ({
      option,
      problem: `\`${option}\` does not apply to a registry ${isCache ? "with" : "without"} \`discovery\``,
      found: option,
      accepted: [`${option} in a registry with ${isCache ? "records" : "discovery"}`],
    }));
}
