import * as z from "zod";
import { name } from "../../workloads/index.ts";

const amount = z.number().min(0);
const price = z.union([amount, z.record(name, amount)]);

/** The `prices` section. See docs/cost.md. */
export const pricesSchema = z
  .strictObject({
    replicaHour: price.describe("Price of one replica for one hour."),
    millionRequests: price.describe("Price of a million requests that a system receives."),
    storageGBMonth: price.describe("Price of one GB of `disk.size` for one month."),
    crossZoneGB: price.describe("Price of one GB that is sent from one zone to another."),
    crossRegionGB: price.describe(
      "Price of one GB that is sent from one region to another. Default: `crossZoneGB`.",
    ),
  })
  .partial()
  .refine((all) => Object.keys(all).length > 0, "at least one price is required");
