import type { ClientRequest, Message, NodeId } from "../../runtime/index.ts";

/** An event at one node. */
export type NodeEvent =
  | { readonly do: "deliver"; readonly from: NodeId; readonly to: NodeId; readonly message: Message }
  | { readonly do: "timer"; readonly name: string; readonly key: number }
  | { readonly do: "sync" | "crash" | "restart" | "lose" }
  | {
      readonly do: "operation";
      readonly index: number;
      readonly from: NodeId;
      readonly request: ClientRequest;
    };
