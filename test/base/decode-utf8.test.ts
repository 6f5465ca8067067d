import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { decodeUtf8 } from "../../src/base/index.ts";
import { anyText } from "../any-text.ts";
import { scaledRuns } from "../thorough.ts";

const encode = (text: string): Uint8Array => new TextEncoder().encode(text);

describe("decodeUtf8", () => {
  it("round-trips any well-formed text", async () => {
    await fc.assert(
      fc.property(anyText({ maxLength: 50 }), (text) => {
        expect(decodeUtf8(encode(text))).toEqual({ ok: true, value: text.replace(/^\ufeff/, "") });
      }),
    );
  });

  it("accepts replacement characters that are part of the text", () => {
    expect(decodeUtf8(encode("\ufeff\ufffdé\ufffd"))).toEqual({ ok: true, value: "\ufffdé\ufffd" });
  });

  it("accepts exactly the bytes that the platform's strict decoder accepts", async () => {
    const strict = new TextDecoder("utf-8", { fatal: true });
    const byte = fc.oneof(fc.nat(255), fc.constantFrom(0x80, 0xbf, 0xc2, 0xe0, 0xed, 0xef, 0xf0, 0xf4, 0x41));
    await fc.assert(
      fc.property(fc.array(byte, { maxLength: 8 }), (values) => {
        const bytes = Uint8Array.from(values);
        const decoded = decodeUtf8(bytes);
        expect(decoded.ok ? decoded.value : undefined).toBe(tryDecode(strict, bytes));
      }),
      { numRuns: scaledRuns(2000) },
    );
  });

  it.each([
    ["a lone continuation", [0x61, 0x80], { offset: 1, line: 1, column: 2, byte: 0x80 }],
    ["an overlong slash", [0x61, 0x0a, 0xc0, 0xaf], { offset: 2, line: 2, column: 1, byte: 0xc0 }],
    ["a surrogate", [0xed, 0xa0, 0x80], { offset: 0, line: 1, column: 1, byte: 0xed }],
    ["a cut-off sequence", [0x0a, 0x0a, 0x62, 0xe2, 0x82], { offset: 3, line: 3, column: 2, byte: 0xe2 }],
    ["a value past the last", [0xf4, 0x90, 0x80, 0x80], { offset: 0, line: 1, column: 1, byte: 0xf4 }],
    ["a cut-off replacement character", [0xef, 0xbf, 0x61], { offset: 0, line: 1, column: 1, byte: 0xef }],
    [
      "an invalid byte after a byte order mark, a replacement character and a surrogate pair",
      [...encode("\ufeff\ufffd\né😀"), 0xff],
      { offset: 13, line: 2, column: 4, byte: 0xff },
    ],
  ])("reports the location of %s", (_, bytes, error) => {
    expect(decodeUtf8(Uint8Array.from(bytes))).toEqual({ ok: false, error });
  });
});

function tryDecode(decoder: TextDecoder, bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes);
  } catch {
    return undefined;
  }
}
