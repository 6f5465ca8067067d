/** The syntax of a route table, which a load balancer and the `reconfigure` fault share. See docs/routing.md. */
import * as z from "zod";
import { sum } from "../base/index.ts";
import { probability } from "../runtime/index.ts";

const destination = z
  .string()
  .regex(
    /^[^.\s]+(\.zone)?(\.[^.\s]+)?$/,
    "expected a system, a version such as shop.v2, or a zone such as shop.zone.a",
  )
  .meta({ title: "a system, version or zone" });

const names = z.union([z.string().transform((name) => [name]), z.array(z.string()).min(1)]).optional();

const onlyOne = destination.transform((name): Record<string, number> => ({ [name]: 1 }));
const shares = z.record(destination, probability);

const route = z.strictObject({
  match: z
    .strictObject({
      endpoint: names.describe(
        "Endpoints of the request. A request that names no endpoint matches `read` or `write`.",
      ),
      tenant: names.describe("Tenants of the request."),
      caller: names.describe(
        "Client groups, systems, versions (`app.v2`) or zones (`zone.a`) that send the request directly to the load balancer.",
      ),
    })
    .default({})
    .describe("Conditions that must all hold. Each is a name or a list of names. Default: all requests."),
  to: z
    .union([
      onlyOne,
      z
        .array(destination)
        .min(1)
        .transform((all) => {
          const equal: Record<string, number> = Object.fromEntries(all.map((name) => [name, 0]));
          for (const name of all) equal[name]! += 1 / all.length;
          return equal;
        }),
      shares,
    ])
    .refine((all) => Math.abs(sum(Object.values(all)) - 1) < 1e-6, "the shares must add up to 100%")
    .describe(
      "Destination: a system, a version (`shop.v2`) or a zone (`shop.zone.a`). A list divides the requests equally, and a map such as `{ old: 90%, new: 10% }` divides them by share.",
    ),
  hashBy: z
    .enum(["tenant", "key"])
    .optional()
    .describe(
      "Sends all requests of a tenant or key to the same destination, by weighted rendezvous hashing. Default: each request draws a destination at random.",
    ),
  mirror: z
    .union([onlyOne, shares])
    .default({})
    .describe(
      "Destination that gets a copy of each request, or a map such as `{ shadow: 10% }` to copy a fraction. The responses are discarded.",
    ),
});

export const routesSchema = z.array(route).min(1).max(1_000);

export type Route = z.output<typeof route>;

/** Splits a destination such as `shop`, `shop.v2` or `shop.zone.a`. `selector` is then `shop.v2` or `zone.a`. */
export function splitDestination(name: string): { system: string; selector: string | undefined } {
  const [system = "", ...rest] = name.split(".");
  return { system, selector: rest.length === 0 ? undefined : rest.length === 1 ? name : rest.join(".") };
}

/** Lists the destinations of a route table, each with the index of its route and the key that names it. */
export function destinationsOf(routes: readonly Route[]): { name: string; at: [number, "to" | "mirror"] }[] {
  return routes.flatMap((one, index) =>
    (["to", "mirror"] as const).flatMap((key) =>
      Object.keys(one[key]).map((name) => ({ name, at: [index, key] satisfies [number, string] })),
    ),
  );
}
