import { expect, it } from "vitest";
import { cannotBeHistory, readRecording } from "../../src/history/index.ts";

const J =
  '{"type":"invoke","process":0,"f":"read","value":null}\n{"type":"ok","process":0,"f":"read","value":1}\n';
const E = "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value 1}\n";
const L = "INFO  jepsen.core - Running\n {:a 1}\nINFO  jepsen.util - 0\t:invoke\t:read\tnil\n";

it("detects from the first line that a file is not a history", () => {
  const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
  for (const noise of [bytes("qwertz\n"), bytes("x".repeat(100)), Uint8Array.of(0xff, 0xfe, 1, 2, 3, 4, 5)])
    expect(cannotBeHistory(noise)).toBe(true);
  for (const head of [J, E, L, `[${J}`, J.slice(0, 20), E.slice(0, 20), "w(1,2,1,1)\n"])
    expect(cannotBeHistory(bytes(head)), head).toBe(false);
});

it("stops reading a large file that is not a history after the first chunks", () => {
  let read = 0;
  function* pieces(): Generator<string> {
    for (; read < 1000; read++) yield "lorem ipsum\n";
  }
  const result = readRecording({ length: 12_000, pieces }, "h");
  expect(!result.ok && result.error[0]).toMatchObject({ line: 1, column: 1 });
  expect(read).toBeLessThan(10);
});

it("does not reject a valid history when the first chunk ends in the middle of a token", () => {
  const edn = String.raw`[{:process 0 :type :invoke :f :write :value "\u0041"} {:process 0 :type :ok :f :read :value nil}]`;
  const json = String.raw`[{"process":0,"type":"invoke","f":"write","value":"\u0041"},{"process":0,"type":"ok","f":"read","value":null}]`;
  for (const text of [edn, json])
    for (let end = 10; end < text.length; end++) {
      const head = text.slice(0, end);
      expect(cannotBeHistory(new TextEncoder().encode(head)), head).toBe(false);
      const source = { length: text.length, pieces: () => [head, text.slice(end)] };
      expect(readRecording(source, "h"), head).toEqual(readRecording(text, "h"));
    }
});
