import { describe, expect, it } from "vitest";
import { formatInputError } from "../../src/base/index.ts";
import {
  checkLinearizable,
  parseLevelList,
  findModel,
  validateHistoryForModel,
  modelNames,
  models,
} from "../../src/checkers/index.ts";
import { readHistory, toOperations } from "../../src/history/index.ts";
import { entriesOf } from "./entries.ts";

describe("names", () => {
  it("are resolved, and a misspelled one gets a suggestion", () => {
    expect(modelNames.every((name) => findModel(name).ok)).toBe(true);
    expect(parseLevelList("all", "objects")).toMatchObject({ value: { length: 10 } });
    expect(parseLevelList("causal, linearizable", "objects")).toMatchObject({
      value: ["linearizable", "causal"],
    });
    const model = findModel("cas-registr");
    expect(!model.ok && formatInputError(model.error)).toMatch(
      /--model: unknown model "cas-registr"[^]*did you mean "cas-register"/,
    );
    const levels = parseLevelList("linearisable,causal,serializable", "objects");
    expect(!levels.ok && levels.error.map(formatInputError)).toEqual([
      expect.stringMatching(
        /unknown level "linearisable"\n.*did you mean "linearizable"[^]*read-your-writes/,
      ),
      expect.stringMatching(
        /"serializable" applies to transactions, but this history has single operations\n {2}expected: linearizable, /,
      ),
    ]);
    const causal = parseLevelList("causal-memory", "transactions");
    expect(!causal.ok && causal.error.map(formatInputError)).toEqual([
      expect.stringMatching(
        /applies to single operations, but this history has transactions\n.* serializable/,
      ),
    ]);
    expect(findModel("constructor").ok).toBe(false);
  });
});

/** For each model, a valid sequential history and a continuation that makes it invalid. */
describe.each([
  [
    "register",
    "0 invoke get\n0 ok get null\n0 invoke put [1]\n0 ok put [1]\n0 invoke read\n0 ok read [1]",
    "0 invoke read\n0 ok read 1",
  ],
  [
    "cas-register",
    "0 invoke cas [null,2]\n0 ok cas [null,2]\n0 invoke cas [1,3]\n0 fail cas [1,3]",
    "0 invoke cas [2,1]\n0 fail cas [2,1]",
  ],
  [
    "key-value",
    '0 invoke write "a"\n0 ok write "a"\n0 invoke cas ["a","b"]\n0 ok cas ["a","b"]',
    '0 invoke read\n0 ok read "a"',
  ],
  [
    "kv",
    '0 invoke read\n0 ok read ""\n0 invoke append "a"\n0 ok append "a"\n0 invoke append "b"\n0 ok append\n0 invoke get\n0 ok get "ab"',
    '0 invoke get\n0 ok get "ba"',
  ],
  [
    "kv",
    '0 invoke read\n0 ok read\n0 invoke write 5\n0 ok write 5\n0 invoke cas [5,null]\n0 ok cas [5,null]\n0 invoke get\n0 ok get ""\n0 invoke put {"a":1}\n0 ok put\n0 invoke get\n0 ok get {"a":1}',
    '0 invoke read\n0 ok read "{\\"a\\":1}"',
  ],
  [
    "list-append",
    "0 invoke read\n0 ok read\n0 invoke append [1]\n0 ok append [1]\n0 invoke read\n0 ok read [[1]]",
    "0 invoke read\n0 ok read [1]",
  ],
  [
    "set",
    "0 invoke read\n0 ok read []\n0 invoke add 10\n0 ok add 10\n0 invoke add 9\n0 ok add 9\n0 invoke read\n0 ok read [9,10]",
    "0 invoke read\n0 ok read [9]",
  ],
  [
    "queue",
    "0 invoke dequeue\n0 ok dequeue\n0 invoke enqueue 1\n0 ok enqueue 1\n0 invoke enqueue 2\n0 ok enqueue 2\n0 invoke dequeue\n0 ok dequeue 1",
    "0 invoke dequeue\n0 ok dequeue 1",
  ],
  [
    "queue",
    "0 invoke enqueue 1\n0 ok enqueue 1\n0 invoke enqueue 2\n0 ok enqueue 2\n0 invoke drain\n0 ok drain [1,2]",
    "0 invoke enqueue 3\n0 ok enqueue 3\n0 invoke drain\n0 ok drain []",
  ],
  [
    "unordered-queue",
    "0 invoke enqueue 1\n0 ok enqueue 1\n0 invoke enqueue 2\n0 ok enqueue 2\n0 invoke dequeue\n0 ok dequeue 2\n0 invoke drain\n0 ok drain [1]",
    "0 invoke dequeue\n0 ok dequeue 2",
  ],
  [
    "unordered-queue",
    "0 invoke enqueue 1\n0 ok enqueue 1\n0 invoke enqueue 2\n0 ok enqueue 2\n0 invoke dequeue\n1 invoke drain\n1 ok drain [1]\n0 ok dequeue 2",
    "0 invoke enqueue 3\n0 ok enqueue 3\n0 invoke drain\n0 ok drain",
  ],
  [
    "counter",
    "0 invoke add 5\n0 ok add 5\n0 invoke dec\n0 ok dec\n0 invoke increment 2\n0 ok increment\n0 invoke get\n0 ok get 6",
    "0 invoke read\n0 ok read 7",
  ],
  [
    "mutex",
    "0 invoke acquire\n0 ok acquire\n1 invoke lock\n1 fail lock\n0 invoke release\n0 ok release\n1 invoke lock\n1 ok lock",
    "0 invoke acquire\n0 ok acquire",
  ],
  [
    "mutex",
    "0 invoke lock\n0 ok lock\n1 invoke lock\n0 invoke unlock\n0 ok unlock",
    "0 invoke unlock\n0 ok unlock\n0 invoke unlock\n0 ok unlock",
  ],
  [
    "bank",
    '0 invoke read\n0 ok read {"0":10,"1":0}\n0 invoke transfer {"from":0,"to":1,"amount":3}\n0 ok transfer\n0 invoke read\n0 ok read {"0":10,"1":0}',
    '0 invoke read\n0 ok read {"0":7,"1":0}',
  ],
  [
    "bank",
    '0 invoke transfer {":from":0,":to":1,":amount":3}\n0 ok transfer\n0 invoke read\n0 ok read {"0":7,"1":3}',
    '0 invoke read\n0 ok read {"0":7,"1":0}',
  ],
  ["bank", "0 invoke read\n0 ok read [10,0]", "0 invoke read\n0 ok read [11,-1]"],
  ["bank-with-overdraft", "0 invoke read\n0 ok read [11,-1]", "0 invoke read\n0 ok read [11,0]"],
  [
    "multi-register",
    '0 invoke write {"x":1,"y":2}\n0 ok write {"x":1,"y":2}\n0 invoke txn [["r","x",null],["w","x",3]]\n0 ok txn [["r","x",1],["w","x",3]]\n0 invoke read\n0 ok read {"x":3,"y":2}',
    '0 invoke read\n0 ok read {"x":1}',
  ],
])("%s", (model, good, bad) => {
  const verdict = (text: string): string =>
    checkLinearizable(toOperations(entriesOf(text)), models[model]!).verdict;

  it("accepts the valid history and rejects the invalid one", () => {
    expect(verdict(good)).toBe("valid");
    expect(verdict(`${good}\n${bad}`)).toBe("invalid");
  });
});

/** Semantics of failed and indeterminate operations, as in Jepsen histories. */
it.each([
  [
    "a read that timed out constrains nothing",
    "valid",
    "0 invoke write 1\n0 ok write 1\n0 invoke read\n0 fail read null timed-out",
  ],
  [
    "a failed write did not happen",
    "invalid",
    "0 invoke write 1\n0 fail write 1 refused\n0 invoke read\n0 ok read 1",
  ],
  [
    "an unknown write may happen",
    "valid",
    "0 invoke write 1\n0 info write 1 timed-out\n1 invoke read\n1 ok read 1",
  ],
  ["or not", "valid", "0 invoke write 1\n0 info write 1 timed-out\n1 invoke read\n1 ok read null"],
  [
    "or late",
    "valid",
    "0 invoke write 1\n0 info write 1 timed-out\n1 invoke write 2\n1 ok write 2\n1 invoke read\n1 ok read 1",
  ],
  [
    "but not twice",
    "invalid",
    "0 invoke write 1\n0 info write 1\n1 invoke read\n1 ok read 1\n1 invoke write 2\n1 ok write 2\n1 invoke read\n1 ok read 1",
  ],
  ["nor before it was invoked", "invalid", "1 invoke read\n1 ok read 1\n0 invoke write 1\n0 info write 1"],
  [
    "a cas that was refused saw another value",
    "invalid",
    "0 invoke write 1\n0 ok write 1\n0 invoke cas [1,2]\n0 fail cas [1,2]",
  ],
  [
    "a cas that failed for another reason saw nothing",
    "valid",
    "0 invoke write 1\n0 ok write 1\n0 invoke cas [1,2]\n0 fail cas [1,2] no-leader",
  ],
  [
    "an unknown write may make a cas fail",
    "valid",
    "0 invoke write 1\n0 ok write 1\n1 invoke write 9\n1 info write 9\n0 invoke cas [1,2]\n0 fail cas [1,2]",
  ],
  ["what never completed is unknown", "valid", "0 invoke write 1\n1 invoke read\n1 ok read 1"],
])("%s: %s", (_, verdict, text) => {
  expect(checkLinearizable(toOperations(entriesOf(text)), models["cas-register"]!).verdict).toBe(verdict);
});

it("an indeterminate append may follow an indeterminate put, even if neither is needed to explain earlier operations", () => {
  const text = `0 invoke put "b"
    1 invoke append "b"
    1 ok append "b"
    3 invoke append "b"
    1 invoke get
    1 ok get "bbb"`;
  expect(checkLinearizable(toOperations(entriesOf(text)), models["kv"]!).verdict).toBe("valid");
});

/** Histories that do not match the model. */
it.each([
  [
    "register",
    "{:process 0 :type :invoke :f :cas :value [1 2]}",
    /h:1:1: cas is not an operation of the model register[^]*read, get, write, put/,
  ],
  ["register", "{:process 0 :type :invoke :f :wirte :value 1}", /did you mean "write"/],
  [
    "register",
    "{:process 0 :type :invoke :f :echo}",
    /no model supports the operation "echo"[^]*acquire, add, /,
  ],
  [
    "cas-register",
    "\n {:process 0 :type :invoke :f :cas :value 1}",
    /h:2:2: the value of a cas must be an \[expected, new\] pair, not 1[^]*\[expected, new\]/,
  ],
  [
    "kv",
    "{:process 0 :type :invoke :f :append :key 1 :value 5}",
    /the value of an append must be a string, not 5/,
  ],
  ["kv", "{:process 0 :type :invoke :f :cas :key 1 :value 5}", /a cas must be an \[expected, new\] pair/],
  [
    "kv",
    "{:process 0 :type :invoke :f :get :value {:key 1}} {:process 0 :type :ok :f :get :value {:key 1 :value 2}}",
    /h:1:1: a get takes no value \(use `key` to name the object\), so its input must be null, not /,
  ],
  [
    "register",
    "{:process 0 :type :invoke :f :write :value nil}\n{:process 0 :type :ok :f :write :value 7}",
    /h:2:1: the written value belongs in the invocation; this write .* must be null, not 7/,
  ],
  [
    "list-append",
    "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value 3}",
    /h:2:1: a read must return a list, not 3/,
  ],
  [
    "set",
    "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value 3}",
    /a read must return a list or set of elements, not 3/,
  ],
  ["queue", "{:process 0 :type :invoke :f :enqueue :value nil}", /an enqueue requires a non-nil value/],
  ["counter", "{:process 0 :type :invoke :f :add :value nil}", /add takes a number, not /],
  ["counter", "{:process 0 :type :invoke :f :add :value 0.1}", /add takes a whole number, not 0.1/],
  [
    "bank",
    "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value [1 0.1]}",
    /a balance must be an integer, not 0.1/,
  ],
  [
    "bank",
    '{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value ["10"]}',
    /a balance must be an integer, not "10"/,
  ],
  ["bank", "{:process 0 :type :invoke :f :transfer :value 5}", /a transfer must have a source/],
  [
    "multi-register",
    "{:process 0 :type :invoke :f :write :value 5}",
    /a write takes a map of registers to values/,
  ],
])("%s rejects %s", (model, text, report) => {
  const entries = readHistory(text, "h");
  if (!entries.ok) throw new Error(formatInputError(entries.error[0]!));
  const errors = validateHistoryForModel("h", entries.value, toOperations(entries.value), models[model]!);
  expect(formatInputError(errors[0]!)).toMatch(report);
});
