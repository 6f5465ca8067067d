/** The keys that `protocol` adds to `network.connections`. See docs/transport.md. */
import * as z from "zod";
import { duration, messageSize, wholeNumber } from "../runtime/index.ts";

const PROTOCOLS = ["tcp", "http1.1", "http2", "http3"] as const;
type Protocol = (typeof PROTOCOLS)[number];

const MAX_COUNT = 1_000_000_000;
const windowSize = messageSize.refine((size) => size >= 1000, "the window must be at least 1kB");

export const transportFields = {
  protocol: z
    .enum(PROTOCOLS)
    .optional()
    .describe(
      "Adds [handshakes and congestion control](transport.md). `http3` runs over QUIC, and the others over TCP. All of the following keys require it.",
    ),
  tls: z
    .union([z.enum(["none", "1.2", "1.3"]), z.literal([1.2, 1.3])])
    .optional()
    .describe("TLS version. Default: `none`, or 1.3 with `http3`."),
  resumption: z
    .enum(["none", "tickets", "0-rtt"])
    .optional()
    .describe(
      "Whether a client resumes its last TLS session with a system. `0-rtt` also sends data with the handshake, and requires TLS 1.3. Default: `none`.",
    ),
  handshakeCpuTime: duration
    .optional()
    .describe(
      "CPU time of a full TLS handshake at the server. A service spends it on its `cores`. Default: 0.",
    ),
  resumptionCpuTime: duration
    .optional()
    .describe("CPU time of a resumed handshake at the server. Default: `handshakeCpuTime`."),
  maxConnections: wholeNumber(1, MAX_COUNT)
    .optional()
    .describe(
      "Maximum number of HTTP connections from one node to another. Further requests wait in FIFO order. Default: unlimited with `http1.1`, and otherwise 1.",
    ),
  maxStreams: wholeNumber(1, MAX_COUNT)
    .optional()
    .describe("Maximum number of concurrent requests on an HTTP/2 or HTTP/3 connection. Default: unlimited."),
  maxRequests: wholeNumber(1, MAX_COUNT)
    .optional()
    .describe(
      "Number of requests after which the server closes an HTTP connection, in HTTP/2 and HTTP/3 with `GOAWAY`. With `http1.1`, 1 disables reuse. Default: unlimited.",
    ),
  onGoaway: z
    .enum(["resend", "fail"])
    .optional()
    .describe(
      "What happens to the requests that a `GOAWAY` refuses: the client resends them on a new connection, or they fail with `rejected`. Default: `resend`.",
    ),
  streamWindow: windowSize
    .optional()
    .describe("Flow-control window of each HTTP/2 or HTTP/3 stream. Default: unlimited."),
  connectionWindow: windowSize
    .optional()
    .describe("Flow-control window that the streams of a connection share. Default: unlimited."),
  streamScheduling: z
    .enum(["round-robin", "fifo"])
    .optional()
    .describe(
      "Whether concurrent streams alternate in frames of 16 KiB, or are sent in order. Default: `round-robin`.",
    ),
  congestion: z
    .enum(["cubic", "reno"])
    .optional()
    .describe("Congestion control algorithm. Default: `cubic`."),
  fastConvergence: z
    .boolean()
    .optional()
    .describe("Whether CUBIC lowers its target further after consecutive reductions. Default: true."),
  initialWindow: wholeNumber(1, 1000)
    .optional()
    .describe("Initial congestion window, in segments. Default: 10."),
  segmentSize: messageSize
    .refine((size) => size >= 500 && size <= 65_536, "a segment must be from 500B to 64KiB")
    .optional()
    .describe("Payload of one packet. The link's `loss` applies to each packet. Default: 1460B."),
  slowStartAfterIdle: z
    .boolean()
    .optional()
    .describe("Whether the congestion window shrinks while a connection is idle. Default: true."),
  lossInterval: wholeNumber(2, MAX_COUNT)
    .optional()
    .describe(
      "Drops every nth packet in each direction of a connection, as analyses of congestion control assume. Default: only the link's `loss` applies.",
    ),
};

type Key = keyof typeof transportFields;

/** The settings as written. Durations are in microseconds, and sizes in bytes. */
export type TransportSettings = z.output<z.ZodObject<typeof transportFields>> & {
  readonly receiveBuffer?: number | undefined;
  readonly idleTimeout?: number | undefined;
  readonly closeOnTimeout?: boolean | undefined;
};

export type TransportOptions = ReturnType<typeof resolveOptions>;

/** Applies the defaults to valid settings that have a `protocol`. A limit that is not set is Infinity. */
export function resolveOptions(settings: TransportSettings) {
  const { protocol, handshakeCpuTime = 0, segmentSize = 1460, initialWindow = 10 } = settings;
  const isMultiplexed = MULTIPLEXED.includes(protocol!);
  return {
    protocol: protocol!,
    tls: tlsOf(settings),
    resumption: settings.resumption ?? "none",
    handshakeCpuUs: handshakeCpuTime,
    resumptionCpuUs: settings.resumptionCpuTime ?? handshakeCpuTime,
    maxConnections: settings.maxConnections ?? (isMultiplexed ? 1 : Infinity),
    maxStreams: settings.maxStreams ?? (isMultiplexed ? Infinity : 1),
    maxRequests: settings.maxRequests ?? Infinity,
    isMultiplexed,
    onGoaway: settings.onGoaway ?? "resend",
    streamWindowBytes: settings.streamWindow ?? Infinity,
    connectionWindowBytes: settings.connectionWindow ?? Infinity,
    receiveBufferBytes: settings.receiveBuffer ?? Infinity,
    streamScheduling: settings.streamScheduling ?? (isMultiplexed ? "round-robin" : "fifo"),
    congestion: settings.congestion ?? "cubic",
    fastConvergence: settings.fastConvergence ?? true,
    segmentBytes: segmentSize,
    initialWindowBytes: initialWindow * segmentSize,
    slowStartAfterIdle: settings.slowStartAfterIdle ?? true,
    lossInterval: settings.lossInterval ?? Infinity,
  } as const;
}

function tlsOf({ protocol, tls = protocol === "http3" ? "1.3" : "none" }: TransportSettings): string {
  return String(tls);
}

const MULTIPLEXED: readonly Protocol[] = ["http2", "http3"];
const HTTP: readonly Protocol[] = ["http1.1", ...MULTIPLEXED];

/** The keys that apply only to some protocols. */
const PROTOCOLS_OF: Partial<Record<Key, readonly Protocol[]>> = {
  maxConnections: HTTP,
  maxRequests: HTTP,
  maxStreams: MULTIPLEXED,
  onGoaway: MULTIPLEXED,
  streamWindow: MULTIPLEXED,
  connectionWindow: MULTIPLEXED,
  streamScheduling: MULTIPLEXED,
};

interface Problem {
  readonly key: string;
  readonly problem: string;
  readonly accepted: readonly string[];
}

/** Returns the keys that contradict the others or cannot have an effect, with the reasons. */
export function transportProblems(settings: TransportSettings): Problem[] {
  const { protocol, resumption = "none" } = settings;
  const tls = tlsOf(settings);
  const problems: Problem[] = [];
  const check = (
    key: Key | "receiveBuffer" | "closeOnTimeout",
    isValid: boolean,
    problem: string,
    ...accepted: string[]
  ): void => {
    if (settings[key] !== undefined && !isValid) problems.push({ key, problem, accepted });
  };
  for (const key of Object.keys(transportFields) as Key[]) {
    const protocols = PROTOCOLS_OF[key] ?? PROTOCOLS;
    const problem = protocol === undefined ? 'requires a "protocol"' : `does not apply to ${protocol}`;
    check(
      key,
      protocols.includes(protocol!),
      `"${key}" ${problem}`,
      ...protocols.map((one) => `protocol: ${one}`),
    );
  }
  if (problems.length > 0 || protocol === undefined) return problems;
  check(
    "tls",
    protocol !== "http3" || tls === "1.3",
    "HTTP/3 requires TLS 1.3",
    "tls: 1.3",
    "protocol: http2",
  );
  check(
    "resumption",
    resumption !== "tickets" || tls !== "none",
    '"resumption" requires TLS',
    "tls: 1.2",
    "tls: 1.3",
  );
  check("resumption", resumption !== "0-rtt" || tls === "1.3", "0-RTT requires TLS 1.3", "tls: 1.3");
  check("handshakeCpuTime", tls !== "none", '"handshakeCpuTime" requires TLS', "tls: 1.2", "tls: 1.3");
  check(
    "resumptionCpuTime",
    resumption !== "none",
    '"resumptionCpuTime" requires "resumption"',
    "resumption: tickets",
  );
  check(
    "onGoaway",
    (settings.maxRequests ?? settings.idleTimeout) !== undefined,
    '"onGoaway" requires "maxRequests" or "idleTimeout"',
    "maxRequests: 1000",
  );
  check(
    "fastConvergence",
    settings.congestion !== "reno",
    '"fastConvergence" does not apply to Reno',
    "congestion: cubic",
  );
  check(
    "closeOnTimeout",
    protocol !== "http1.1",
    '"closeOnTimeout" does not apply to http1.1, which always closes the connection of a request that times out',
    "protocol: http2",
  );
  check(
    "receiveBuffer",
    settings.receiveBuffer! >= 1000,
    'with a "protocol", the receive buffer must be at least 1kB',
    "64KiB",
  );
  return problems;
}

/** The evidence to report for each key that never acted in a run. */
export const UNTRIGGERED: Partial<Record<Key, string>> = {
  resumption: "no session resumed",
  resumptionCpuTime: "no session resumed",
  maxConnections: "never reached",
  maxStreams: "never reached",
  maxRequests: "never reached",
  onGoaway: "no request refused",
  streamWindow: "never full",
  connectionWindow: "never full",
  streamScheduling: "no stream of several frames competed with another",
  congestion: "no packet lost",
  fastConvergence: "no loss before the window had recovered from the previous one",
  initialWindow: "the congestion window was never full",
  segmentSize: "no message needed several packets, and the congestion window was never full",
  slowStartAfterIdle: "no connection was idle after its window had grown",
  lossInterval: "never reached",
};
