import { err, ok, unknownName, type InputError, type Result } from "../../base/index.ts";
import type { AnyModel } from "../model.ts";
import { bank, overdraftBank } from "./bank.ts";
import { counter } from "./counter.ts";
import { kv } from "./kv.ts";
import { listAppend } from "./list-append.ts";
import { multiRegister, rwRegister } from "./multi-register.ts";
import { mutex } from "./mutex.ts";
import { queue, unorderedQueue } from "./queue.ts";
import { casRegister, keyValue, register } from "./register.ts";
import { set } from "./set.ts";

/** The registry of models, by name. To add a model, create a file in this folder and list it here. */
export const models: Readonly<Record<string, AnyModel>> = {
  register: register,
  "cas-register": casRegister,
  "key-value": keyValue,
  kv: kv,
  "list-append": listAppend,
  "rw-register": rwRegister,
  set: set,
  queue: queue,
  "unordered-queue": unorderedQueue,
  counter: counter,
  mutex: mutex,
  bank: bank,
  "bank-with-overdraft": overdraftBank,
  "multi-register": multiRegister,
};

export const modelNames: readonly string[] = Object.keys(models);

/** Returns the named model, or an input error that suggests the closest name. */
export function findModel(
  name: string,
  location = { file: "--model", line: 0, column: 0 },
): Result<AnyModel, InputError> {
  return Object.hasOwn(models, name)
    ? ok(models[name]!)
    : err(unknownName(location, "model", name, modelNames));
}
