import type { Run } from "../../scenario/index.ts";

type Cluster = Run["cluster"];

/** More requests than a session of a trial makes. */
const MOST_REQUESTS = 1_000_000;

/**
 * What a moment of a run looks like from afar: of each replica whether it runs, its role, and how its term, the length of its log
 * and the last entry there compare with those of others; and how many links are cut. Replicas are interchangeable.
 */
export function abstractState({ nodes, network }: Cluster): string {
  const replicas = nodes.filter(({ isReplica }) => isReplica);
  const seen = replicas.map(({ status, state, program }) => {
    if (status === "down" || state === undefined) return { status, role: "", term: 0, length: 0, last: 0 };
    const { role, term } = program.roleOf?.(state) ?? { role: "", term: 0 };
    const log = program.commands?.(state) ?? [];
    const { session, id } = log.at(-1) ?? { session: 0, id: 0 };
    return { status, role, term, length: log.length, last: session * MOST_REQUESTS + id };
  });
  const terms = ranksOf(seen.map(({ term }) => term));
  const lengths = ranksOf(seen.map(({ length }) => length));
  const entries = ranksOf(seen.map(({ last }) => last));
  const texts = seen.map(
    ({ status, role, term, length, last }) =>
      `${status} ${role} ${terms.indexOf(term)} ${lengths.indexOf(length)} ${entries.indexOf(last)}`,
  );
  const cuts = replicas.reduce(
    (sum, from) => sum + replicas.filter((to) => network.isCutOff(from.id, to.id)).length,
    0,
  );
  return `${texts.sort().join("|")}|${cuts}`;
}

/** The different numbers, the greatest first. */
function ranksOf(numbers: readonly number[]): readonly number[] {
  return Array.from(new Set(numbers)).sort((a, b) => b - a);
}
