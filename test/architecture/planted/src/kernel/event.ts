import zod from "zod"; // caught: kernel may not import zod
import { core } from "zod/mini"; // caught: kernel may not import zod/mini
import { number } from "../base/index.ts";
import { number as inner } from "../base/number.ts"; // caught: outside of base only its index.ts may be imported
import { spelt } from "./event"; // caught: ./event is not a file: spell its extension
import type { Node } from "../runtime/index.ts"; // caught: kernel may not import runtime
export type Link = import("../runtime/index.ts").Node; // caught: kernel may not import runtime
export const later = () => import("../runtime/index.ts"); // caught: kernel may not import runtime
export const event = [zod, core, number, inner, spelt] as unknown as Node;
