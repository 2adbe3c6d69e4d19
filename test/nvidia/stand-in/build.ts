import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { existsSync, readFileSync, renameSync } from "node:fs";
import { join } from "node:path";

const OPTIONS = ["-O1", "-Wall", "-Werror", "-fno-strict-aliasing", "-shared", "-fPIC"];

/** The library that stands in for the kernel module. `stack` is a folder that install.sh has filled. */
export function driverLibrary(stack: string): string {
  const version = readFileSync(join(stack, "driver-version"), "utf8");
  return compiled(stack, ["driver.c", "readings.c"], [`-DVERSION="${version}"`]);
}

/** The library that stands in for CUDA. Functions that the stack calls and cuda.c lacks only report success. */
export function cudaLibrary(stack: string): string {
  const names = readFileSync(join(stack, "cuda-functions"), "utf8").trim().split("\n");
  const defaults = names.map((name) => `__attribute__((weak)) int ${name}(void) { return 0; }\n`);
  return compiled(stack, ["cuda.c", "cuda.ld"], ["-Wl,-soname,libcuda.so.1,-Bsymbolic"], defaults.join(""));
}

/** A library is named after its inputs, so that clones with different sources can share the folder. */
function compiled(
  folder: string,
  sources: readonly string[],
  options: readonly string[],
  moreCode = "",
): string {
  const cwd = import.meta.dirname;
  const args = [...OPTIONS, ...options, ...sources, "-x", "c", "-"];
  const texts = [...sources, "gpus.h"].map((name) => readFileSync(join(cwd, name), "utf8"));
  const library = join(folder, `${hash("sha1", JSON.stringify([args, texts, moreCode]))}.so`);
  if (existsSync(library)) return library;
  const draft = `${library}.${process.pid}`;
  execFileSync("gcc", [...args, "-o", draft], { cwd, input: moreCode });
  renameSync(draft, library);
  return library;
}
