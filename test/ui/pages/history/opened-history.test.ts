import { expect, test } from "vitest";
import { looksLikeHistory } from "../../../../src/ui/views/file-import/opened-history.ts";

const histories = {
  "JSON lines": '{"type":"invoke","process":0,"f":"write","value":1}\n',
  "Jepsen's EDN": "{:type :invoke, :process 0, :f :txn, :value [[:append :title 1]]}",
  "Jepsen's log": "0\t:invoke\t:read\tnil\n",
  "Jepsen's log with its test map": '{:name "etcd", :nodes ["n1"], :cluster {:nodes 5}}\n',
  "Plume's text": "r(1,101,1,1)\nw(1,103,1,1)\n",
  "an empty file": "",
  "porcupine's operations": '{"ClientId":0,"Input":{"key":"x"},"Call":10,"Output":null,"Return":20}',
};

const others = {
  "a scenario": "# A comment\nlightcone: 2\ntitle: Two leaders\n",
  "a scenario as JSON": '{"title": "Two leaders", "cluster": {"nodes": 3}}',
  "a course": "lightcone-course: 1\nsteps: []\n",
  "a saved run": '{\n "lightcone": "run",\n "version": 1}',
  "a Jepsen history that carries its run":
    '; A title; seed 7\n; lightcone.run={"lightcone":"run"}\n{:process 0}',
  "a trace for Perfetto": '{"traceEvents":[]}',
};

test.each(Object.entries(histories))("recognizes %s as a recorded history", (_, text) => {
  expect(looksLikeHistory(text)).toBe(true);
});

test.each(Object.entries(others))("does not treat %s as a recorded history", (_, text) => {
  expect(looksLikeHistory(text)).toBe(false);
});
