/** Continues the attempts that wait for their edge's resolver. */
import { admit, dispatchAttempt, failAttempt } from "./attempts.ts";
import { openAttempts, type Caller, type Edge, type RpcClient } from "./call.ts";
import { acceptAnswer, onResolverTimer, type Answer, type Resolution, type Resolver } from "./resolver.ts";

export function resolversOf({ edges }: RpcClient): Resolver[] {
  return edges.flatMap(({ discovery }, index) =>
    discovery?.resolver.key === index ? discovery.resolver : [],
  );
}

export function onAnswer(caller: Caller, answer: Answer): void {
  const edge = caller.rpc.edges.find(({ options }) => options.to === answer.name)!;
  resume(caller, edge, acceptAnswer(edge.discovery!.resolver, answer, caller.ctx));
}

export function onLookupTimer(caller: Caller, name: string, key: number): void {
  const edge = caller.rpc.edges[key]!;
  resume(caller, edge, onResolverTimer(edge.discovery!.resolver, name, caller.ctx));
}

function resume(caller: Caller, { discovery }: Edge, resolution: Resolution | undefined): void {
  if (resolution === undefined) return;
  const { calls, edges } = caller.rpc;
  const { resolver, waiting } = discovery!;
  // A failed attempt can be retried at once, and then waits for the next lookup.
  const attempts = Array.from(waiting).flatMap((slot) => {
    const call = calls.items[slot];
    if (call === undefined || edges[call.edge]!.discovery !== discovery) return [];
    return openAttempts(call).flatMap((attempt) =>
      attempt.lookupSinceUs === undefined ? [] : { call, attempt },
    );
  });
  waiting.clear();
  for (const { call, attempt } of attempts) {
    if (call.hasEnded) continue;
    if (resolution === "stale") resolver.counts.stale++;
    if (resolution === "failed") failAttempt(caller, call, attempt, "unreachable");
    else dispatchAttempt(caller, call, attempt);
  }
  for (const edge of edges) admit(caller, edge);
}
