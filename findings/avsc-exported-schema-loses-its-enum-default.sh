#!/usr/bin/env bash
# avsc 5.7.9 drops an enum's default when it exports a schema, even with `exportAttrs`.
#
# That option keeps the attributes that the canonical form omits, such as the default of a field. The default of an
# enum is lost, so a reader that is built from the exported schema rejects a writer that the original reader accepts.
#
# Output:
#   original reader: {"status":"OPEN","count":0}
#   exported reader: rejected
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund avsc@5.7.9

cat >check.mjs <<'JS'
import avsc from "avsc";

const order = (status, ...fields) =>
  avsc.Type.forSchema({
    type: "record",
    name: "Order",
    fields: [{ name: "status", type: { type: "enum", name: "Status", ...status } }, ...fields],
  });
const writer = order({ symbols: ["OPEN", "ON_HOLD"] });
const original = order({ symbols: ["OPEN"], default: "OPEN" }, { name: "count", type: "int", default: 0 });
const schema = original.schema({ exportAttrs: true });

function read(reader) {
  try {
    return JSON.stringify(reader.fromBuffer(writer.toBuffer({ status: "ON_HOLD" }), reader.createResolver(writer)));
  } catch {
    return "rejected";
  }
}

const [before, after] = [original, avsc.Type.forSchema(schema)].map(read);
console.log(`original reader: ${before}\nexported reader: ${after}`);
const [status, count] = schema.fields;
const isAsRecorded =
  before === '{"status":"OPEN","count":0}' && after === "rejected" && count.default === 0 && !("default" in status.type);
if (!isAsRecorded) console.log("This has changed: the export kept the field's default, and lost the enum's.");
process.exit(isAsRecorded ? 0 : 1);
JS
node check.mjs
