import { createInjectionForm, type FaultForm, type FormField } from "./fault-forms.ts";

/** Operations that the user can issue for one kind of workload. */
interface WorkloadOperations {
  /** Operation selected by default. */
  readonly first: string;
  readonly choices: readonly (readonly [f: string, words: string])[];
  /** Fields other than the key, in the order of the operations' arguments. */
  readonly fields: readonly FormField[];
  /** Whether the operations take no key argument. */
  readonly isKeyless?: boolean;
}

const READ = ["read", "read"] as const;

const kinds: Readonly<Record<string, WorkloadOperations>> = {
  "key-value": {
    first: "write",
    choices: [READ, ["write", "write"], ["cas", "compare and set"], ["delete", "delete"]],
    fields: [part("expected", "if it is", "1", ["cas"]), part("value", "value", "100", ["write", "cas"])],
  },
  "write-then-read": {
    first: "write",
    choices: [READ, ["write", "write"]],
    fields: [part("value", "value", "100", ["write"])],
  },
  set: {
    first: "add",
    choices: [READ, ["add", "add"], ["remove", "remove"]],
    fields: [part("element", "element", "100", ["add", "remove"])],
  },
  counter: {
    first: "add",
    choices: [READ, ["add", "add"]],
    fields: [part("amount", "amount", "1", ["add"])],
  },
  text: {
    first: "insert",
    choices: [READ, ["insert", "insert"], ["delete", "delete"]],
    fields: [
      part("position", "position", "0", ["insert", "delete"]),
      { ...part("text", "text", "abc", ["insert"]), isText: true },
      part("count", "characters", "1", ["delete"]),
    ],
  },
  transactions: {
    first: "txn",
    choices: [["txn", "transaction"]],
    fields: [{ ...part("steps", "micro-operations", "[r, x], [r, y]", ["txn"]), isCode: true }],
    isKeyless: true,
  },
};

/**
 * Creates a form for issuing an operation in addition to the client's workload. Returns undefined for an unsupported
 * kind of workload.
 */
export function operationForm(
  client: string,
  key: string,
  atUs: number,
  kind: string,
): FaultForm | undefined {
  const operations = kinds[kind];
  if (operations === undefined) return undefined;
  const { first, choices, fields: parts, isKeyless } = operations;
  const what = { name: "what", label: "operation", value: first, choices };
  const keys = isKeyless === true ? [] : [{ name: "key", label: "key", value: key }];
  const fields: FormField[] = [what, ...keys, ...parts];
  return createInjectionForm(`${client} issues an operation`, atUs, fields, (values) => {
    const f = values["what"] ?? first;
    const shown = fields.slice(1).filter(({ only }) => only === undefined || only.values.includes(f));
    const given = shown.map(({ name, isText }) => yamlOf(values[name] ?? "", isText === true));
    const isKeyAlone = isKeyless !== true && given.length === 1;
    const input = isKeyAlone ? given[0] : `[${given.join(", ")}]`;
    return `{ operation: ${client}, do: { ${f}: ${input} } }`;
  });
}

function part(name: string, label: string, value: string, operations: readonly string[]): FormField {
  return { name, label, value, only: { field: "what", values: operations } };
}

/** Quotes the value if it is text, and otherwise returns it as typed. */
function yamlOf(value: string, isText: boolean): string {
  return isText ? JSON.stringify(value) : value;
}
