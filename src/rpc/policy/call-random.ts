/**
 * Returns a call's n-th pseudorandom number in [0, 1), derived from the number drawn with the call. Retries therefore
 * do not advance the run's random streams, and variants of a scenario use common random numbers.
 */
export function callRandom(jitter: number, caller: number, id: number, n: number): number {
  let word =
    Math.floor(jitter * 4_294_967_296) ^ Math.imul(id, 0x9e3779b1) ^ Math.imul(caller + 1, 0x85ebca77);
  word = Math.imul(word + Math.imul(n + 1, 0x6d2b79f5), 0x21f0aaad);
  word = Math.imul(word ^ (word >>> 15), 0x735a2d97);
  return ((word ^ (word >>> 15)) >>> 0) / 4_294_967_296;
}
