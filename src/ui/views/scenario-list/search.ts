/** Maps common search terms to the terms that the lessons use. Product names map to their underlying design. */
const SYNONYMS: Readonly<Record<string, string>> = {
  pacelc: "cap",
  dynamodb: "dynamo",
  cassandra: "dynamo",
  riak: "dynamo",
  scylladb: "dynamo",
  consul: "raft",
  kubernetes: "etcd",
  tikv: "raft",
  cockroachdb: "raft",
  mysql: "primary",
  "strong consistency": "linearizable",
  "strongly consistent": "linearizable",
  atomic: "linearizable",
  "two phase commit": "spanner",
  "2pc": "spanner",
  truetime: "spanner",
  "load balancer": "balancer",
  "rate limit": "ratelimit",
};

const synonymPattern = new RegExp(`\\b(?:${Object.keys(SYNONYMS).join("|")})\\b`, "g");

/** Returns whether every search word, or its synonym, is a substring of one of the texts. */
export function matchesSearch(texts: readonly (string | undefined)[], search: string): boolean {
  const text = normalize(texts.join(" "));
  const has = (words: string): boolean => words.split(/\s+/).every((word) => text.includes(stemOf(word)));
  const query = normalize(search);
  return has(query) || has(query.replace(synonymPattern, (name) => SYNONYMS[name]!));
}

/** Normalizes case and hyphens, so `Split-brain` matches `split brain`. */
function normalize(text: string): string {
  return text.toLowerCase().replaceAll("-", " ");
}

/** Stems a word so that `linearizability` matches `linearizable` and `serializability` matches `serializable`. */
function stemOf(word: string): string {
  return word.replace(/(?<=..ab)ility$/, "");
}
