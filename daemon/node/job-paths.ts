import { accessSync, chmodSync, constants, mkdirSync, readFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { basename, join } from "node:path";
import { writeDisposable } from "../../runtime/node-files.ts";
import { HANG_MODULES_NAME } from "../../model/job/hang.ts";
import { activeLinks } from "../agent/network/active-links.ts";
import type { PartContext } from "../agent/part/part-context.ts";
import { findTmpfs } from "../executor/shim/deadline-file.ts";
import { shortPaths, shortPathTo } from "../executor/short-path.ts";
import type { DataFolder } from "../setup/data-folder.ts";
import { installNodeProgram } from "./node-program.ts";
import type { OwnFacts } from "./own-facts.ts";
import { readNcclConf } from "../hardware/nccl-files.ts";
import { readJobPath } from "../executor/processes/system-programs.ts";
import { canMount } from "../executor/processes/own-mounts.ts";

/** Daemons of a development mesh whose containers can run MPI jobs together. */
const DAEMONS_OF_MACHINE_MAX = 8;

const PYTHON_CLIENT = new URL("../../clients/python/gpumesh.py", import.meta.url);
const HANG_HOOK = new URL("./sitecustomize.py", import.meta.url);

/** Makes the paths that jobs of this node use, and names the folders that their containers need for these. */
export function jobPaths(
  folder: DataFolder,
  meshId: string,
  facts: OwnFacts,
): { readonly paths: PartContext["paths"]; readonly containerFolders: readonly string[] } {
  const { pythonModules } = programsIn(folder.bin);
  installPythonModule(PYTHON_CLIENT, pythonModules);
  installPythonModule(HANG_HOOK, join(pythonModules, HANG_MODULES_NAME));
  const name = `gm-${meshId.slice(1, 5)}`;
  // Ray makes all nodes use the head's TMPDIR (_init_temp in its node.py), so this path starts the same on each node.
  const place = [findTmpfs() ?? tmpdir(), name] as const;
  const short = shortPathTo(folder.scratch, ...place);
  const shortBin = join(short, basename(folder.bin));
  // Open MPI tells all nodes the head's path of the remote shell, which may be that of another daemon on this machine.
  const bins = shortPaths(...place, DAEMONS_OF_MACHINE_MAX).map((path) => join(path, basename(folder.bin)));
  installNodeProgram(folder.bin);
  const paths = {
    ...programsIn(shortBin),
    // Read for each attempt, because the pool's set-up task may install MPI.
    get path() {
      return programsIn(shortBin).path;
    },
    get short() {
      return { jobsDir: join(short, "jobs"), instead: programsIn(folder.bin) };
    },
    // The short path may be in /run too, so the names differ.
    ...(isWritable("/run") && { viewRoot: join("/run", `${name}-jobs`) }),
    home: homedir(),
    meshId,
    dataSets: folder.dataSets,
    ...(canMount() && { dataMounts: join(folder.scratch, "data-mounts") }),
    topologyFile: facts.current().inventory.topologyFile,
    get rdmaLinks() {
      return activeLinks(facts.rdmaReadings());
    },
    // Read for each attempt, because the pool's set-up task may write the file.
    get ncclConf() {
      return readNcclConf();
    },
  };
  return { paths, containerFolders: [folder.bin, shortBin, ...bins] };
}

/** The paths through which jobs find the programs that the daemon provides. */
function programsIn(bin: string): Readonly<Record<"rshProgram" | "path" | "pythonModules", string>> {
  const path = `${bin}:${readJobPath()}`;
  return { rshProgram: join(bin, "gpumesh-rsh"), path, pythonModules: join(bin, "modules") };
}

/** Replaces the file in one step, because a running job may import it now. */
function installPythonModule(source: URL, modules: string): void {
  const target = join(modules, basename(source.pathname));
  mkdirSync(modules, { recursive: true });
  // Python lists the folder.
  chmodSync(modules, 0o755);
  writeDisposable(target, readFileSync(source), 0o644);
}

function isWritable(folder: string): boolean {
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
