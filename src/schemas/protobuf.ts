/**
 * Protocol Buffers, proto3 with implicit presence ("Encoding" and "Updating a message type" in its documentation). A
 * message holds only field numbers and wire types, so a reader interprets the writer's bits as its own type.
 */
import { signed, unsigned, type FormatRules, type TypeInfo } from "./format.ts";
import type { Datum, Field } from "./options.ts";

const TYPES: Readonly<Record<string, TypeInfo & { readonly wire: "varint" | "i32" | "i64" | "len" }>> = {
  int32: { ...signed(32), wire: "varint" },
  int64: { ...signed(64), wire: "varint" },
  uint32: { ...unsigned(32), wire: "varint" },
  uint64: { ...unsigned(64), wire: "varint" },
  sint32: { ...signed(32), wire: "varint" },
  sint64: { ...signed(64), wire: "varint" },
  bool: { kind: "boolean", wire: "varint" },
  enum: { kind: "enum", wire: "varint" },
  fixed32: { ...unsigned(32), wire: "i32" },
  sfixed32: { ...signed(32), wire: "i32" },
  float: { kind: "float", wire: "i32" },
  fixed64: { ...unsigned(64), wire: "i64" },
  sfixed64: { ...signed(64), wire: "i64" },
  double: { kind: "double", wire: "i64" },
  string: { kind: "string", wire: "len" },
  bytes: { kind: "string", wire: "len" },
};

export const protobuf: FormatRules = {
  types: TYPES,
  keys: ["number"],
  sourceOf: (_name, { number }, writer) =>
    Object.keys(writer).find((name) => writer[name]!.number === number),
  decode(value, writer, reader) {
    const { wire } = TYPES[writer.type]!;
    // The absence of an enum means its first symbol, so a reader with another first symbol gets a wrong one.
    if (value === writer.symbols?.[0] && (reader.symbols?.[0] ?? value) !== value)
      return { value: zeroOf(reader) };
    // A zero value is not sent, and a field with another wire type is skipped as unknown.
    if (value === zeroOf(writer) || wire !== TYPES[reader.type]!.wire) return "absent";
    if (wire === "len") return { value };
    const read = fromBits(toBits(value, writer), reader);
    // An enum keeps an unknown number, but the application has no symbol for it.
    return read === undefined ? "absent" : { value: read };
  },
  defaultOf: zeroOf,
};

function zeroOf({ type, symbols }: Field): Datum {
  const { kind } = TYPES[type]!;
  return kind === "enum" ? symbols![0]! : kind === "string" ? "" : kind === "boolean" ? false : 0;
}

function isZigZag(type: string): boolean {
  return type.startsWith("sint");
}

/** Returns the bits of a value on the wire, as an unsigned 64-bit integer. */
function toBits(value: Datum, { type, symbols }: Field): bigint {
  const view = new DataView(new ArrayBuffer(8));
  if (type === "float") view.setFloat32(4, value as number);
  else if (type === "double") view.setFloat64(0, value as number);
  else {
    const integer = BigInt(symbols?.indexOf(value as string) ?? Number(value));
    view.setBigInt64(0, isZigZag(type) ? (integer << 1n) ^ (integer >> 63n) : integer);
  }
  return view.getBigUint64(0);
}

function fromBits(bits: bigint, { type, symbols }: Field): Datum | bigint | undefined {
  const info = TYPES[type]!;
  if (info.kind === "boolean") return bits !== 0n;
  if (info.kind === "enum") return symbols![Number(BigInt.asIntN(32, bits))];
  if (info.kind === "integer") {
    const low = BigInt.asUintN(info.bits, bits);
    if (isZigZag(type)) return (low >> 1n) ^ -(low & 1n);
    return info.isSigned ? BigInt.asIntN(info.bits, low) : low;
  }
  const view = new DataView(new ArrayBuffer(8));
  view.setBigUint64(0, bits);
  return type === "float" ? view.getFloat32(4) : view.getFloat64(0);
}
