import { expect, test } from "vitest";
import { recognizeBlob, recognizeFile } from "../../../../src/ui/views/file-import/recognize-file.ts";

function recognize(name: string, text: string): string {
  const kind = recognizeFile(name, new TextEncoder().encode(text));
  return kind.ok ? kind.value : kind.error;
}

const histories = {
  "JSON lines": '{"type":"invoke","process":0,"f":"write","value":1}\n',
  "Jepsen's EDN": "{:type :invoke, :process 0, :f :txn, :value [[:append :title 1]]}",
  "Jepsen's log": "0\t:invoke\t:read\tnil\n",
  "Jepsen's log with its test map": '{:name "etcd", :nodes ["n1"], :cluster {:nodes 5}}\n',
  "Plume's text": "r(1,101,1,1)\nw(1,103,1,1)\n",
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
  expect(recognize("file.txt", text)).toBe("history");
});

test.each(Object.entries(others))("recognizes %s as a Lightcone file", (what, text) => {
  expect(recognize("file.txt", text)).toBe(what === "a course" ? "course" : "scenario");
});

test("recognizes submission codes in a chat log", () => {
  expect(recognize("chat.txt", "10:02 Student: LCA1-i1ZKNEjUUXIszs9T0lHSiY6Ojg\n")).toBe("answers");
});

test.each([
  ["empty.edn", "", "is empty"],
  ["sales.csv", "month,total\nMay,12\n", "is not in a format"],
  ["answers.csv", "class,student,lesson,question,answer,right,reason\r\n", "LCA1 codes"],
  ["lesson.md", "# Quorums\n", "together with its scenario"],
  ["compose.yaml", "services:\n  web:\n    image: nginx\n", "is not in a format"],
  ["package.json", '{\n  "name": "shop",\n  "version": "1.0.0"\n}\n', "is not in a format"],
  ["notes.txt", "Buy milk.\nCall home.\n", "is not in a format"],
  ["server.log", "2024-05-01 10:00:00 INFO listening on port 80\n", "is not in a format"],
  ["paper.pdf", "%PDF-1.7\n\0\0\u0001\n", "is not in a format"],
])("rejects %s", (name, text, problem) => {
  expect(recognize(name, text)).toContain(problem);
});

test("finds an answer code at the end of a long chat", async () => {
  const chat = "Is this on the exam?\n".repeat(10_000);
  expect(await recognizeBlob(new File([chat], "chat.txt"))).toMatchObject({ ok: false });
  expect(await recognizeBlob(new File([chat, "LCA1-abcdefgh"], "chat.txt"))).toEqual({
    ok: true,
    value: "answers",
  });
});
