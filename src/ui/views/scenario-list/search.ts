/** Names by which people look for what the lessons call otherwise: products by what they are built on. */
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

/** True when every word of a search, or what the lessons call it, occurs in one of the texts: a part of a word is enough. */
export function hasWords(texts: readonly (string | undefined)[], search: string): boolean {
  const text = plain(texts.join(" "));
  const has = (words: string): boolean => words.split(/\s+/).every((word) => text.includes(stemOf(word)));
  const asked = plain(search);
  return has(asked) || has(asked.replace(anySame, (name) => SAME[name]!));
}

/** `Split-brain` and `split brain` are the same. */
function plain(text: string): string {
  return text.toLowerCase().replaceAll("-", " ");
}

/** `linearizability` finds `linearizable`, and `serializability` finds `serializable`. */
function stemOf(word: string): string {
  return word.replace(/(?<=..ab)ility$/, "");
}
