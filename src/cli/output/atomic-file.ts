import {
  accessSync,
  closeSync,
  constants,
  fchmodSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import type { InputError, Result } from "../../base/index.ts";
import { OutsideError, unwritable } from "../io-error.ts";

/**
 * A file to be written. Its text goes to `NAME.partial` beside it, which takes the file's name once it is complete. When the
 * process ends before, by a signal or by an error, that file is removed. An existing `NAME.partial` may belong to a running
 * command, so it is left alone, and `NAME.2.partial`, `NAME.3.partial` and so on are tried instead.
 */
export class Target {
  /** The option that named the file, and its name as it was given. */
  readonly #flag: string;
  readonly #name: string;
  #file = "";
  #partial: string | undefined;
  #out = -1;

  private constructor(flag: string, name: string) {
    this.#flag = flag;
    this.#name = name;
    process.on("exit", this.#remove);
  }

  static open(flag: string, name: string): Result<Target, InputError> {
    const target = new Target(flag, name);
    try {
      target.#open();
      return { ok: true, value: target };
    } catch (error) {
      target.abandon();
      return { ok: false, error: unwritable(flag, name, error as NodeJS.ErrnoException) };
    }
  }

  /** Returns why a file cannot be written, without keeping it open; undefined if it can. */
  static check(flag: string, name: string): InputError | undefined {
    const target = Target.open(flag, name);
    if (!target.ok) return target.error;
    target.value.abandon();
    return undefined;
  }

  /** Writes a whole file. @throws OutsideError if it cannot be written. */
  static save(flag: string, name: string, content: string): void {
    const target = Target.open(flag, name);
    if (!target.ok) throw new OutsideError(target.error);
    target.value.write(content);
    target.value.finish();
  }

  /** The name as it was given, until the file is finished; undefined for a device or a pipe. */
  get regularFile(): string | undefined {
    return this.#partial === undefined ? undefined : this.#name;
  }

  write(content: string | Uint8Array): void {
    this.#try(() => writeFileSync(this.#out, content));
  }

  /** Discards what was written. Returns false if that is impossible, as for a device. */
  rewind(): boolean {
    const partial = this.#partial;
    if (partial === undefined) return false;
    this.#try(() => {
      closeSync(this.#out);
      this.#out = openSync(partial, "w");
    });
    return true;
  }

  /** The text is complete: the file takes its name. */
  finish(): void {
    this.#try(() => {
      closeSync(this.#out);
      if (this.#partial !== undefined) renameSync(this.#partial, this.#file);
    });
    this.#partial = undefined;
    this.#forget();
  }

  /** Nothing is left behind. */
  abandon(): void {
    this.#remove();
    this.#forget();
  }

  #open(): void {
    const found = statSync(this.#name, { throwIfNoEntry: false });
    if (found?.isDirectory() === true) throw Object.assign(new Error(), { code: "EISDIR" });
    if (found !== undefined) accessSync(this.#name, constants.W_OK);
    // A link stays a link, and a device a device: only a regular file is replaced.
    this.#file = found === undefined ? this.#name : realpathSync(this.#name);
    if (found?.isFile() === false) this.#out = openSync(this.#file, "w");
    else {
      this.#createPartial();
      if (found !== undefined) fchmodSync(this.#out, found.mode);
    }
  }

  #createPartial(): void {
    for (let number = 1; this.#partial === undefined; number++) {
      const partial = `${this.#file}${number === 1 ? "" : `.${number}`}.partial`;
      try {
        this.#out = openSync(partial, "wx");
        this.#partial = partial;
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
      }
    }
  }

  #try(work: () => void): void {
    try {
      work();
    } catch (error) {
      throw new OutsideError(unwritable(this.#flag, this.#name, error as NodeJS.ErrnoException));
    }
  }

  #forget(): void {
    process.off("exit", this.#remove);
  }

  readonly #remove = (): void => {
    if (this.#partial !== undefined) rmSync(this.#partial, { force: true });
    this.#partial = undefined;
  };
}
