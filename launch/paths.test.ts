import { describe, expect, it } from "vitest";
import type { PythonScript, Toolkit } from "../model/job/toolkit.ts";
import { launchInput } from "./testing/launch-scenario.ts";
import { launchPart } from "./launch.ts";
import type { PartLaunch } from "./launch.ts";
import { quoteWord } from "./shell.ts";

const attemptDir = "/srv/it's 5$HOME; é:/-x/7.3";
const shortAttemptDir = "/run/gm/7.3";

function launched(toolkit: Toolkit): PartLaunch {
  const input = launchInput({ toolkit, nodes: 1, previous: 1, spec: { outputDirectories: outputs } });
  const previousDir = attemptDir.replace("7.3", "7.1");
  const result = launchPart({
    ...input,
    paths: { ...input.paths, attemptDir, shortAttemptDir, previousDir },
  });
  if (result.kind === "refused") throw new Error(result.reason);
  return result;
}

const outputs = [
  { id: "MODEL", pathPrefix: "$AZ_BATCHAI_JOB_TEMP", pathSuffix: "m", createNew: false },
] as const;

describe("an attempt's folder whose path has special characters", () => {
  it("is used as it is, and no part of it is read as a variable", () => {
    const launch = launched({ kind: "customToolkit", commandLine: "true" });
    expect(launch.workingDirectory).toBe(`${attemptDir}/code`);
    expect(launch.logDirectory).toBe(`${attemptDir}/logs`);
    expect(launch.environment).toMatchObject({
      GPUMESH_ATTEMPT_DIR: attemptDir,
      AZ_BATCHAI_SHARED_JOB_TEMP: `${attemptDir}/code/shared`,
      GPUMESH_OUTPUT_MODEL: `${attemptDir}/code/work/m`,
      GPUMESH_PREV_OUTPUT_MODEL: `${attemptDir.replace("7.3", "7.1")}/code/work/m`,
    });
  });

  it("has a short path for texts that launchers split, and for sockets", () => {
    const { environment, files } = launched({ kind: "customMpi", commandLine: "true", processCount: 1 });
    const long = Object.entries(environment).filter(([, value]) => value.includes(attemptDir));
    expect(long.filter(([name]) => !/^(?:GPUMESH|AZ_BATCHAI)_/.test(name))).toEqual([]);
    expect(environment).toMatchObject({
      TMPDIR: "/run/gm/7.3/.gm",
      AZ_BATCHAI_MPI_HOST_FILE: "/run/gm/7.3/hostfile",
      OMPI_MCA_orte_default_hostfile: "/run/gm/7.3/hostfile",
      HYDRA_HOST_FILE: "/run/gm/7.3/hostfile.mpich",
    });
    expect(files[0]?.path).toBe("/run/gm/7.3/hostfile");
  });

  it("is each node's own folder for the ranks under mpirun", () => {
    const script: PythonScript = { interpreter: "python3", path: "$GPUMESH_JOB_TEMP/a.py", arguments: "" };
    const [task] = launched({ kind: "horovod", script, processCount: 1 }).tasks;
    expect(task?.argv.at(-1)).toBe(`'python3' "$GPUMESH_ATTEMPT_DIR/"${quoteWord("code/work/a.py")}`);
  });
});
