import { createInjectionForm, type FaultForm, type FormField } from "./fault-forms.ts";

/** Operations that the user can issue for one kind of workload. */
interface WorkloadOperations {
  /** Operation selected by default. */
  readonly defaultOperation: string;
  readonly choices: readonly (readonly [f: string, words: string])[];
  /** Fields other than the key, in the order of the operations' arguments. */
  readonly fields: readonly FormField[];
  /** Whether the operations take no key argument. */
  readonly isKeyless?: boolean;
}

const READ = ["read", "read"] as const;

const kinds: Readonly<Record<string, WorkloadOperations>> = {
  "key-value": {
    defaultOperation: "write",
    choices: [READ, ["write", "write"], ["cas", "compare and set"], ["delete", "delete"]],
    fields: [
      argumentField("expected", "if it is", "1", ["cas"]),
      argumentField("value", "value", "100", ["write", "cas"]),
    ],
  },
  "write-then-read": {
    defaultOperation: "write",
    choices: [READ, ["write", "write"]],
    fields: [argumentField("value", "value", "100", ["write"])],
  },
  set: {
    defaultOperation: "add",
    choices: [READ, ["add", "add"], ["remove", "remove"]],
    fields: [argumentField("element", "element", "100", ["add", "remove"])],
  },
  counter: {
    defaultOperation: "add",
    choices: [READ, ["add", "add"]],
    fields: [argumentField("amount", "amount", "1", ["add"])],
  },
  text: {
    defaultOperation: "insert",
    choices: [READ, ["insert", "insert"], ["delete", "delete"]],
    fields: [
      argumentField("position", "position", "0", ["insert", "delete"]),
      { ...argumentField("text", "text", "abc", ["insert"]), isText: true },
      argumentField("count", "characters", "1", ["delete"]),
    ],
  },
  transactions: {
    defaultOperation: "txn",
    choices: [["txn", "transaction"]],
    fields: [{ ...argumentField("steps", "micro-operations", "[r, x], [r, y]", ["txn"]), isCode: true }],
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
  const { defaultOperation, choices, fields: argumentFields, isKeyless } = operations;
  const operationField = { name: "what", label: "operation", value: defaultOperation, choices };
  const keys = isKeyless === true ? [] : [{ name: "key", label: "key", value: key }];
  const fields: FormField[] = [operationField, ...keys, ...argumentFields];
  return createInjectionForm(`${client} issues an operation`, atUs, fields, (values) => {
    const f = values["what"] ?? defaultOperation;
    const shown = fields.slice(1).filter(({ only }) => only === undefined || only.values.includes(f));
    const given = shown.map(({ name, isText }) => yamlOf(values[name] ?? "", isText === true));
    const isKeyAlone = isKeyless !== true && given.length === 1;
    const input = isKeyAlone ? given[0] : `[${given.join(", ")}]`;
    return `{ operation: ${client}, do: { ${f}: ${input} } }`;
  });
}

function argumentField(name: string, label: string, value: string, operations: readonly string[]): FormField {
  return { name, label, value, only: { field: "what", values: operations } };
}

/** Quotes the value if it is text, and otherwise returns it as typed. */
function yamlOf(value: string, isText: boolean): string {
  return isText ? JSON.stringify(value) : value;
}
