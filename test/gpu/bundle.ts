/** `npm run test:gpu` writes the bundle for a machine with a real GPU: the release archive, these checks and their programs. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempDisposableSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { repositoryRoot } from "../machine.ts";
import { writeBundleFolder } from "./bundle-folder.ts";

const NAME = "gpumesh-gpu-test";
const BYTES_MAX = 45_000_000;

const file = join(repositoryRoot, "dist", `${NAME}.tar.xz`);
using work = mkdtempDisposableSync(join(tmpdir(), `${NAME}-`));
console.log("Packing the bundle takes a few minutes.");
writeBundleFolder(join(work.path, NAME));
mkdirSync(join(file, ".."), { recursive: true });
// Most bytes are Node's machine code, for which xz has a filter.
const compress = `--use-compress-program=xz --${process.arch === "arm64" ? "arm64" : "x86"} --lzma2=preset=6 --threads=0`;
execFileSync("tar", [compress, "--owner=0", "--group=0", "-C", work.path, "-cf", file, NAME], {
  stdio: "inherit",
});
const { size } = statSync(file);
if (size > BYTES_MAX) throw new Error(`${file} has ${size} bytes, more than ${BYTES_MAX}`);
console.log(`${relative(".", file)} has ${(size / 1e6).toFixed(1)} MB. Copy it to a disposable machine with one NVIDIA GPU.
Run there, as root, with the python3 that has PyTorch on the PATH:

  tar xf ${NAME}.tar.xz && sh ${NAME}/run.sh`);
