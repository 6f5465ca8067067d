/** Maps common search terms to the terms that the lessons use. Product names map to their underlying design. */
const SAME: Readonly<Record<string, string>> = {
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

const anySame = new RegExp(`\\b(?:${Object.keys(SAME).join("|")})\\b`, "g");

/** Returns whether every search word, or its synonym, is a substring of one of the texts. */
export function hasWords(texts: readonly (string | undefined)[], search: string): boolean {
  const text = plain(texts.join(" "));
  const has = (words: string): boolean => words.split(/\s+/).every((word) => text.includes(stemOf(word)));
  const asked = plain(search);
  return has(asked) || has(asked.replace(anySame, (name) => SAME[name]!));
}

/** Normalizes case and hyphens, so `Split-brain` matches `split brain`. */
function plain(text: string): string {
  return text.toLowerCase().replaceAll("-", " ");
}

/** Stems a word so that `linearizability` matches `linearizable` and `serializability` matches `serializable`. */
function stemOf(word: string): string {
  return word.replace(/(?<=..ab)ility$/, "");
}
