import { InvalidArgumentError, Option } from "commander";

export function redisOption(description: string): Option {
  return new Option("--redis <url>", description).argParser(parseRedisUrl);
}

function parseRedisUrl(text: string): string {
  if (URL.canParse(text) && /^rediss?:\/\/[^/]/.test(text)) return text;
  throw new InvalidArgumentError("expected a URL such as redis://127.0.0.1 or redis://host:6379");
}
