import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { isNeed, repositoryRoot } from "../machine.ts";
import type { Need } from "./suite.ts";

const PUBLIC_DATA: readonly Need[] = ["shared data", "prepared data"];
const FROM_CONDA: readonly Need[] = [
  "linters",
  "minio",
  "open mpi 5",
  "frameworks",
  "compatibility",
  "tools",
  "slurm tools",
  "cuda torch",
];

/** The needs that a test file states above its imports, in a line such as `// Needs: root, mpi`. */
export function readNeeds(path: string): readonly Need[] {
  const text = readFileSync(resolve(repositoryRoot, path), "utf8");
  const names = /^\/\/ Needs:(.*)/m.exec(text)?.[1]?.split(",") ?? [];
  return names.map((padded) => {
    const name = padded.trim();
    if (isNeed(name)) return name;
    throw new Error(`${path} needs "${name}", which is unknown; use a need that test/runner/suite.ts lists`);
  });
}

/** Whether test/set-up.sh is meant to meet the need, if root runs it. */
export function canSetUp(need: Need, hasMicromamba: () => boolean): boolean {
  return FROM_CONDA.includes(need) ? hasMicromamba() : !PUBLIC_DATA.includes(need);
}
