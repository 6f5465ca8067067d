import * as z from "zod";
import { callPolicy, findPreset, unknownHosts, type CallPolicy } from "../../rpc/index.ts";
import {
  distribution,
  identifier,
  positiveDuration,
  wholeNumber,
  type OptionProblem,
  type SystemCall,
} from "../../runtime/index.ts";

const MAX_POOL_SIZE = 100_000;

const DEFAULTS = {
  poolSize: 20,
  minPoolSize: 0,
  reservePoolSize: 0,
  reserveDelay: 5e6,
  connectTimeout: 15e6,
  connectBackoff: 1e5,
  /** Whether a connection beyond a lowered pool size still serves the waiting requests. Only a preset sets this. */
  reusesSurplus: false,
};

/** Source: https://www.pgbouncer.org/config.html. The other defaults of PgBouncer equal `DEFAULTS`. */
const PRESETS = {
  pgbouncer: {
    versions: ["1.24.1"],
    options: {
      queueTimeout: 120e6,
      connectBackoff: 15e6,
      idleTimeout: 600e6,
      maxAge: 3600e6,
      reusesSurplus: true,
    },
  },
};

const presetSchema = z.string().transform((name, context) => {
  const preset = findPreset(PRESETS, name);
  if ("options" in preset) return preset.options;
  const { problem, found, accepted } = preset;
  context.addIssue({ code: "custom", message: problem, params: { found, accepted } });
  return z.NEVER;
});

const settings = z
  .strictObject({
    hosts: z
      .array(identifier)
      .min(1)
      .describe(
        "Nodes of `calls` to connect to, in rotation. A host's redirect is then an error. The `reload` command changes the host. Default: the system's leader if it has one, and otherwise all of its replicas.",
      ),
    poolSize: wholeNumber(1, MAX_POOL_SIZE).describe(
      "Maximum number of server connections of each pooler node. A request holds one until it is answered. Default: 20.",
    ),
    minPoolSize: wholeNumber(0, MAX_POOL_SIZE).describe(
      "Number of connections that each pooler node keeps open even if no request needs them. Corresponds to `min_pool_size` in PgBouncer, and approximately to `minimumIdle` in HikariCP. Default: 0.",
    ),
    reservePoolSize: wholeNumber(0, MAX_POOL_SIZE).describe(
      "Number of additional connections that open while the first waiter has waited for `reserveDelay`. Default: 0.",
    ),
    reserveDelay: positiveDuration.describe(
      "Wait after which a request may open a reserve connection. Default: 5s.",
    ),
    queueTimeout: positiveDuration.describe(
      "Maximum wait for a connection, after which a request fails with `pool-timeout`. Default: unlimited.",
    ),
    queryTimeout: positiveDuration.describe(
      "Maximum wait for a server's response, after which its connection is closed. It also limits the wait for a connection. Default: unlimited.",
    ),
    connectTime: distribution.describe(
      "Time to open a connection, in addition to one round trip. Default: 0.",
    ),
    connectTimeout: positiveDuration.describe(
      "Maximum time to open a connection, including the round trip and `connectTime`. Default: 15s.",
    ),
    connectBackoff: positiveDuration.describe(
      "Time from the start of a failed connection attempt until the next attempt, to any host. Default: 100ms.",
    ),
    idleTimeout: positiveDuration.describe(
      "Time after which an unused connection is closed, unless `minPoolSize` requires it. Default: unlimited.",
    ),
    maxAge: positiveDuration.describe("Age after which a connection is not used again. Default: unlimited."),
  })
  .partial();

export const poolerSchema = z.strictObject({
  calls: identifier.describe("The system to which the pooler connects."),
  preset: presetSchema
    .optional()
    .describe("Real pooler whose defaults to use: `pgbouncer`. All other keys override the preset."),
  ...settings.shape,
});

/** The options as written. Times are in microseconds. */
export type PoolerConfig = z.output<typeof poolerSchema>;

/** The options with the preset and the defaults applied. */
export type PoolerOptions = Omit<PoolerConfig, "preset" | keyof typeof DEFAULTS> & typeof DEFAULTS;

export function resolvePoolerOptions({ preset, ...own }: PoolerConfig): PoolerOptions {
  return { ...DEFAULTS, ...preset, ...own } as PoolerOptions;
}

/** Returns a policy of one attempt. */
export function timeoutPolicy(timeoutUs = Infinity): CallPolicy {
  return { ...callPolicy.parse({}), timeoutUs };
}

export function poolerProblems(config: PoolerConfig): OptionProblem[] {
  const { minPoolSize, poolSize } = resolvePoolerOptions(config);
  if (minPoolSize <= poolSize) return [];
  const problem = "`minPoolSize` must be at most `poolSize`";
  return [{ option: "minPoolSize", problem, found: String(minPoolSize), accepted: [`at most ${poolSize}`] }];
}

export function poolerCalls(config: PoolerConfig): SystemCall[] {
  const { calls, hosts = [], poolSize } = resolvePoolerOptions(config);
  return [
    {
      at: ["calls"],
      system: calls,
      concurrency: { option: "poolSize", value: poolSize },
      problems: (nodes) => unknownHosts("hosts", hosts, calls, nodes),
    },
  ];
}
