import type { Run } from "../../scenario/index.ts";

type Cluster = Run["cluster"];

/**
 * Upper bound on the number of requests in one client session of a fuzz run. Used to pack a session and a request ID
 * into one number.
 */
const MAX_SESSION_REQUESTS = 1_000_000;

/**
 * Returns a coarse summary of the cluster state, used to measure fuzzing coverage. It contains the number of cut links
 * and, for each replica, its status, role, term, log length and last log entry. The last three are recorded only as
 * their rank among the replicas, not as absolute values. Replicas are treated as interchangeable.
 */
export function abstractState({ nodes, network }: Cluster): string {
  const replicas = nodes.filter(({ isReplica }) => isReplica);
  const summaries = replicas.map(({ status, state, program }) => {
    if (status === "down" || state === undefined) return { status, role: "", term: 0, length: 0, last: 0 };
    const { role, term } = program.replication?.roleOf?.(state) ?? { role: "", term: 0 };
    const log = program.store?.log?.(state) ?? [];
    const { session, id } = log.at(-1) ?? { session: 0, id: 0 };
    return { status, role, term, length: log.length, last: session * MAX_SESSION_REQUESTS + id };
  });
  const terms = ranksOf(summaries.map(({ term }) => term));
  const lengths = ranksOf(summaries.map(({ length }) => length));
  const entries = ranksOf(summaries.map(({ last }) => last));
  const texts = summaries.map(
    ({ status, role, term, length, last }) =>
      `${status} ${role} ${terms.indexOf(term)} ${lengths.indexOf(length)} ${entries.indexOf(last)}`,
  );
  const cuts = replicas.reduce(
    (sum, from) => sum + replicas.filter((to) => network.isCutOff(from.id, to.id)).length,
    0,
  );
  return `${texts.sort().join("|")}|${cuts}`;
}

/** Returns the distinct numbers in descending order. */
function ranksOf(numbers: readonly number[]): readonly number[] {
  return Array.from(new Set(numbers)).sort((a, b) => b - a);
}
