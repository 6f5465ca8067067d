/** Rejects the schemas that the format's own tools would reject, and keys that the format does not have. */
import type { OptionPath, OptionProblem } from "../runtime/index.ts";
import { isValueOf } from "./format.ts";
import type { Datum, Field, Fields, Format, Schemas } from "./options.ts";
import { FORMATS } from "./resolve.ts";

/** The field numbers that Protobuf reserves for its implementation. */
const RESERVED_NUMBERS = { first: 19_000, last: 19_999 };

/** Returns the problems of a `schemas` section, with paths relative to it. */
export function schemaProblems(schemas: Schemas): OptionProblem[] {
  return Object.entries(schemas).flatMap(([name, { format, additionalProperties, versions }]) => [
    ...(additionalProperties === undefined || format === "json"
      ? []
      : [
          keyProblem(
            [name],
            "additionalProperties",
            `requires \`format: json\`; ${format} skips unknown fields`,
          ),
        ]),
    ...Object.entries(versions).flatMap(([version, fields]) => {
      const at = [name, "versions", version];
      return [
        ...Object.entries(fields).flatMap(([key, field]) => checkField(field, format, [...at, key])),
        ...(format === "protobuf" ? checkNumbers(fields, at) : []),
        ...checkAliases(fields, at),
      ];
    }),
  ]);
}

function keyProblem(option: OptionPath, key: string, problem: string): OptionProblem {
  return { option, key, problem: `\`${key}\` ${problem}`, found: key, accepted: [] };
}

function checkField(field: Field, format: Format, at: OptionPath): OptionProblem[] {
  const { types, keys } = FORMATS[format];
  const { type, symbols, enumDefault } = field;
  if (!Object.hasOwn(types, type)) {
    const problem = `unknown ${format} type "${type}"`;
    return [{ option: [...at, "type"], problem, found: type, accepted: Object.keys(types) }];
  }
  const foreign = Array.from(new Set(Object.values(FORMATS).flatMap((rules) => rules.keys)))
    .filter((key) => field[key] !== undefined && !keys.includes(key))
    .map((key) => keyProblem(at, key, `is not supported with the format ${format}`));
  if (foreign.length > 0) return foreign;
  if (type !== "enum" && (symbols ?? enumDefault) !== undefined)
    return [keyProblem(at, symbols === undefined ? "enumDefault" : "symbols", "requires `type: enum`")];
  if (type === "enum" && symbols === undefined)
    return [{ option: [...at, "type"], problem: "an enum requires `symbols`", found: type, accepted: [] }];
  const checkValue = (value: Datum | undefined, ...path: OptionPath): OptionProblem[] =>
    value === undefined || isValueOf(value, field, types[type]!)
      ? []
      : [
          {
            option: [...at, ...path],
            problem:
              types[type]!.kind === "integer" && Number.isInteger(value) && !Number.isSafeInteger(value)
                ? "an integer in a scenario must be less than 2^53 in magnitude"
                : `${JSON.stringify(value)} is not a value of this ${type} field${value === null ? ", which is not `nullable`" : ""}`,
            found: String(value),
            accepted: symbols ?? [],
          },
        ];
  return [
    ...(symbols ?? []).flatMap((symbol, index, all) =>
      all.indexOf(symbol) === index
        ? []
        : {
            option: [...at, "symbols", index],
            problem: `duplicate symbol "${symbol}"`,
            found: symbol,
            accepted: [],
          },
    ),
    ...checkValue(field.default, "default"),
    ...checkValue(enumDefault, "enumDefault"),
    ...(field.values ?? []).flatMap((value, index) => checkValue(value, "values", index)),
  ];
}

function checkNumbers(fields: Fields, at: OptionPath): OptionProblem[] {
  const entries = Object.entries(fields);
  let free = 1;
  const used = new Set(entries.map(([, { number }]) => number));
  while (used.has(free)) free++;
  const accepted = [`an unused number, such as ${free}`];
  return entries.flatMap(([name, { number }]): OptionProblem | [] => {
    if (number === undefined)
      return {
        option: at,
        key: name,
        problem: "a protobuf field requires a `number`",
        found: name,
        accepted,
      };
    const where = { option: [...at, name, "number"], found: String(number), accepted };
    const [first] = entries.find(([, other]) => other.number === number)!;
    if (first !== name)
      return { ...where, problem: `duplicate field number ${number}: "${first}" already has it` };
    const { first: min, last: max } = RESERVED_NUMBERS;
    return number >= min && number <= max
      ? { ...where, problem: `protobuf reserves the field numbers ${min} to ${max}` }
      : [];
  });
}

function checkAliases(fields: Fields, at: OptionPath): OptionProblem[] {
  const owners = new Map(Object.keys(fields).map((name) => [name, name]));
  return Object.entries(fields).flatMap(([name, { aliases = [] }]) =>
    aliases.flatMap((alias, index) => {
      const owner = owners.get(alias);
      owners.set(alias, owner ?? name);
      const problem = `the alias "${alias}" conflicts with the field "${owner}"`;
      return owner === undefined
        ? []
        : { option: [...at, name, "aliases", index], problem, found: alias, accepted: [] };
    }),
  );
}
