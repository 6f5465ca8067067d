import { InvalidArgumentError, Option } from "commander";
import type { Shard } from "../../experiments/index.ts";

/** Maximum number of shards. `merge` opens all shard files at the same time. */
const MAX_SHARDS = 1_000;

export function shardOption(): Option {
  return new Option(
    "--shard <k/n>",
    "Run only shard k of n and write it to the .json file of --out, for `lightcone merge`",
  )
    .argParser(parseShard)
    .conflicts(["precision", "rows"]);
}

function parseShard(text: string): Shard {
  const [, number, of] = (/^(\d+)\/(\d+)$/.exec(text.trim()) ?? []).map(Number);
  if (number !== undefined && of !== undefined && number >= 1 && number <= of && of <= MAX_SHARDS)
    return { number, of };
  throw new InvalidArgumentError(`expected a shard from 1/1 to ${MAX_SHARDS}/${MAX_SHARDS}, such as 3/10`);
}
