import { execFileSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Prints all that it finds. With an argument, it then changes whatever it can, as a careless program does. */
const PROGRAM = `files="code.py images/* tokens/* built $GPUMESH_SETUP_DIR/own/* $1 /version"
for file in $files; do [ ! -e "$file" ] || echo "\${file##*/}: $(cat "$file")"; done
[ -n "$2" ] || exit 0
chmod -R u+w images/ tokens/
for file in code.py images/a tokens/a built $1; do echo spoilt >"$file"; done
rm -f images/b
[ "$2" != all ] || echo spoilt >"$GPUMESH_SETUP_DIR/own/extra"
exit 0
`;
const WRITE_THROUGH_MAPPING = `import mmap, sys
with open(sys.argv[1], "r+b") as file, mmap.mmap(file.fileno(), 0) as mapped:
    mapped[:] = mapped[:].replace(mapped[:], sys.argv[2].encode())`;

/** A user's folder: code, a setup's input, data on the disk, and data on tmpfs. All versions of a file have one size. */
export class Project {
  readonly folder = mkdtempSync(join(tmpdir(), "gm-project-"));
  readonly #inMemory = mkdtempSync("/dev/shm/gm-tokens-");
  #version = 100;
  imageVersion = this.#nextVersion();

  readonly edits = {
    "code is saved": () => this.#write("code.py"),
    "code is saved with its old time": () => {
      const { atime, mtime } = statSync(this.#path("code.py"));
      this.#write("code.py");
      utimesSync(this.#path("code.py"), atime, mtime);
    },
    "an image file is replaced": () => {
      this.#write("new");
      renameSync(this.#path("new"), this.#path("images/a"));
    },
    "tokens are written through a mapping": () =>
      execFileSync("python3", ["-c", WRITE_THROUGH_MAPPING, this.#path("tokens/a"), this.#nextVersion()]),
    "the settings change": () => this.#write("settings"),
    "the image is built again": () => (this.imageVersion = this.#nextVersion()),
  };

  constructor() {
    mkdirSync(this.#path("images"));
    symlinkSync(this.#inMemory, this.#path("tokens"));
    writeFileSync(this.#path("program.sh"), PROGRAM);
    for (const name of ["code.py", "settings", "images/a", "images/b", "tokens/a"]) this.#write(name);
  }

  remove(): void {
    for (const folder of [this.folder, this.#inMemory]) rmSync(folder, { recursive: true });
  }

  #write(name: string): void {
    writeFileSync(this.#path(name), this.#nextVersion());
  }

  #nextVersion(): string {
    return String(++this.#version);
  }

  #path(name: string): string {
    return join(this.folder, name);
  }
}
