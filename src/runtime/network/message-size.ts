/** The sizes of messages on the wire, which determine transmission delays and billed traffic. See docs/cost.md. */
import { withFields } from "../../base/index.ts";
import type { Value } from "../../history/index.ts";
import type { NodeSpec } from "../node/node.ts";
import type { ClientReply, ClientRequest, Message } from "../program/program.ts";
import { isProbe } from "../recording/samples.ts";

/** The size of a message for which neither the scenario nor the program states one. */
export const DEFAULT_MESSAGE_BYTES = 100;

/** The sizes of a request and of its successful response, in bytes. A size that is undefined has its default. */
export interface ExchangeSizes {
  readonly requestBytes?: number | undefined;
  readonly responseBytes?: number | undefined;
}

/** The sizes that a scenario states for the messages of one replica. */
export interface StatedSizes {
  /** Returns the sizes of a request to this replica. `value` is that of the request or of its response. */
  ofRequest(request: Pick<ClientRequest, "endpoint" | "f" | "batchSize">, value?: Value): ExchangeSizes;
  /** The size of each value in the replica's replication messages. */
  readonly valueBytes: number | undefined;
}

interface SizedMessage extends Message {
  readonly value?: Value;
  readonly wireBytes?: number | undefined;
}

/**
 * Returns a request or response that carries the size that the scenario states for it, and any other message as it is.
 *
 * @param answered - For a response, the request that it answers.
 */
export function withStatedSize(
  message: SizedMessage,
  sender: NodeSpec,
  receiver: NodeSpec,
  answered: ClientRequest | undefined,
): Message {
  if (message.kind !== "Request" && message.kind !== "Response") return message;
  const [request, server] =
    message.kind === "Request" ? [message as ClientRequest, receiver] : [answered, sender];
  const sizes =
    request === undefined || isProbe(request) ? undefined : server.sizes?.ofRequest(request, message.value);
  const wireBytes =
    message.kind === "Request"
      ? sizes?.requestBytes
      : (message as ClientReply).outcome === "ok"
        ? sizes?.responseBytes
        : undefined;
  return wireBytes === message.wireBytes ? message : withFields(message, { wireBytes });
}

/** Returns the size of a message on the wire, in bytes. */
export function sizeOfMessage({ program, sizes }: NodeSpec, message: SizedMessage): number {
  return (
    message.wireBytes ?? program.network?.sizeBytes?.(message, sizes?.valueBytes) ?? DEFAULT_MESSAGE_BYTES
  );
}
