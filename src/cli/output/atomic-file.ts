import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  fchmodSync,
  openSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import type { InputError, Result } from "../../base/index.ts";
import { IoError, toWriteError } from "../io-error.ts";

/**
 * Writes a file atomically.
 *
 * Content goes to `NAME.partial`, which is renamed to `NAME` when it is complete, or removed if the process exits first
 * on a signal or an error. An existing `NAME.partial` may belong to a running command, so `NAME.2.partial`,
 * `NAME.3.partial` and so on are tried instead.
 */
export class AtomicFile {
  /** The flag that named the file. Error messages quote it with the file name as given. */
  readonly #flag: string;
  readonly #name: string;
  #file = "";
  #partial: string | undefined;
  #fd = -1;

  private constructor(flag: string, name: string) {
    this.#flag = flag;
    this.#name = name;
    process.on("exit", this.#remove);
  }

  static open(flag: string, name: string): Result<AtomicFile, InputError> {
    const target = new AtomicFile(flag, name);
    try {
      target.#open();
      return { ok: true, value: target };
    } catch (error) {
      target.abandon();
      return { ok: false, error: toWriteError(flag, name, error as NodeJS.ErrnoException) };
    }
  }

  /** Returns an error if the file cannot be written. Does not leave the file open. */
  static check(flag: string, name: string): InputError | undefined {
    const target = AtomicFile.open(flag, name);
    if (!target.ok) return target.error;
    target.value.abandon();
    return undefined;
  }

  /**
   * Writes a complete file.
   *
   * @throws IoError if the file cannot be written.
   */
  static save(flag: string, name: string, content: string): void {
    const target = AtomicFile.open(flag, name);
    if (!target.ok) throw new IoError(target.error);
    target.value.write(content);
    target.value.finish();
  }

  /** The file name as given. Undefined for a device or a pipe, and after the file is finished. */
  get regularFile(): string | undefined {
    return this.#partial === undefined ? undefined : this.#name;
  }

  write(content: string | Uint8Array): void {
    this.#try(() => writeFileSync(this.#fd, content));
  }

  /** Discards what was written. Returns false if that is impossible, as for a device. */
  rewind(): boolean {
    const partial = this.#partial;
    if (partial === undefined) return false;
    this.#try(() => {
      closeSync(this.#fd);
      this.#fd = openSync(partial, "w");
    });
    return true;
  }

  /** Closes the temporary file and renames it to the final name. */
  finish(): void {
    this.#try(() => {
      closeSync(this.#fd);
      if (this.#partial !== undefined) renameSync(this.#partial, this.#file);
    });
    this.#partial = undefined;
    this.#removeExitHandler();
  }

  /** Removes the temporary file. */
  abandon(): void {
    this.#remove();
    this.#removeExitHandler();
  }

  #open(): void {
    const found = statSync(this.#name, { throwIfNoEntry: false });
    if (found?.isDirectory() === true) throw Object.assign(new Error(), { code: "EISDIR" });
    if (found !== undefined) accessSync(this.#name, constants.W_OK);
    // Replace only regular files. Follow symbolic links, and write to devices directly.
    this.#file = found === undefined ? this.#name : realpathSync(this.#name);
    if (found?.isFile() === false) this.#fd = openSync(this.#file, "w");
    else {
      this.#createPartial();
      if (found !== undefined) fchmodSync(this.#fd, found.mode);
    }
  }

  #createPartial(): void {
    for (let number = 1; this.#partial === undefined; number++) {
      const partial = `${this.#file}${number === 1 ? "" : `.${number}`}.partial`;
      try {
        this.#fd = openSync(partial, "wx");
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
      throw new IoError(toWriteError(this.#flag, this.#name, error as NodeJS.ErrnoException));
    }
  }

  #removeExitHandler(): void {
    process.off("exit", this.#remove);
  }

  readonly #remove = (): void => {
    if (this.#partial !== undefined) rmSync(this.#partial, { force: true });
    this.#partial = undefined;
  };
}

// Keeps the partial result of an interrupted command from replacing a complete one. `NAME.incomplete` marks a file as partial.

/**
 * Checks whether it is safe to overwrite the file `out` with a partial result. Returns undefined if so, for example
 * because the file is missing, empty or itself marked as partial. Otherwise, returns a message that explains why the
 * file is kept.
 */
export function checkPartialOverwrite(out: string): string | undefined {
  const existing = statSync(out, { throwIfNoEntry: false });
  if (existing?.isFile() !== true || existing.size === 0) return undefined;
  const marker = markerOf(out);
  if (existsSync(marker) && readFileSync(marker, "utf8") === stampOf(out)) return undefined;
  return `${out} is unchanged: a partial result does not replace an earlier result.`;
}

/**
 * Records that the file `out` holds the incomplete output of a command that stopped early, by writing the marker file
 * `NAME.incomplete` next to it.
 *
 * @throws IoError if the marker cannot be written.
 */
export function markPartial(out: string): void {
  AtomicFile.save("--out", markerOf(out), stampOf(out));
}

export function unmarkPartial(out: string): void {
  rmSync(markerOf(out), { force: true });
}

function markerOf(out: string): string {
  return `${out}.incomplete`;
}

/**
 * Returns the size and modification time of a file. They are stored in `NAME.incomplete`, which marks the file as
 * partial, so that the mark no longer applies once the file has been replaced.
 */
function stampOf(file: string): string {
  const { size, mtimeMs } = statSync(file);
  return `${size} ${mtimeMs}\n`;
}
