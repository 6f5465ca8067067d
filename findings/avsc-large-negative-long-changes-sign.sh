#!/usr/bin/env bash
# avsc 5.7.9 writes a long below -2^52 as a positive number, although it accepts the value as valid.
#
# Avro maps a negative n to the odd number -2n - 1. avsc computes that in floating point, where odd numbers above 2^53
# do not exist. The result is rounded to an even number, which is the encoding of a positive value. avsc reports no
# error, and it reads the correct encoding of the same long with the wrong sign too.
#
# Output:
#   -4503599627370496: valid true, written ffffffffffffff0f, read back -4503599627370496
#   -4503599627370497: valid true, written 8080808080808010, read back 4503599627370496
#   the correct encoding of -4503599627370497 is read as 4503599627370496
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund avsc@5.7.9

cat >check.mjs <<'JS'
import avsc from "avsc";

const long = avsc.Type.forSchema("long");
const found = [-(2 ** 52), -(2 ** 52) - 1].map((value) => {
  const bytes = long.toBuffer(value);
  const read = long.fromBuffer(bytes);
  console.log(`${value}: valid ${long.isValid(value)}, written ${bytes.toString("hex")}, read back ${read}`);
  return read;
});
// The zigzag encoding of -2^52 - 1 is 2^53 + 1.
const fromCorrectBytes = long.fromBuffer(Buffer.from("8180808080808010", "hex"));
console.log(`the correct encoding of -4503599627370497 is read as ${fromCorrectBytes}`);
const isAsRecorded = found[0] === -(2 ** 52) && found[1] === 2 ** 52 && fromCorrectBytes > 0;
if (!isAsRecorded) console.log("This has changed: -2^52 survived, and -2^52 - 1 became 2^52.");
process.exit(isAsRecorded ? 0 : 1);
JS
node check.mjs
