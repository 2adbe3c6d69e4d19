import { chmodSync, chownSync, mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { jobId } from "../../../model/ids.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { assignedEntry, cleanUp, jobSpec, temporaryFolder } from "../testing/agent.fixture.ts";
import { Ledger } from "../ledger.ts";
import { planPart } from "./part-plan.ts";

afterEach(cleanUp);

it.skipIf(process.getuid?.() !== 0).each([
  ["uses the short paths", 0, "short/jobs/7.1/.gm", "short/bin/rsh"],
  ["does not use them if others could move the data folder", 4321, "of/data/jobs/7.1/.gm", "bin/rsh"],
])("a container of another user %s (as root)", async (_, owner, tmp, program) => {
  const folder = temporaryFolder();
  const jobsDir = join(folder, "of/data/jobs");
  mkdirSync(jobsDir, { recursive: true });
  chmodSync(folder, 0o755);
  chownSync(join(folder, "of"), owner, owner);
  symlinkSync(join(folder, "of/data"), join(folder, "short"));
  const found = (bin: string) => ({ rshProgram: join(folder, bin, "rsh"), path: "/usr/bin" });
  const short = { jobsDir: join(folder, "short/jobs"), instead: found("bin") };
  const paths = { ...found("short/bin"), home: "/root", short };
  const spec = { ...jobSpec(1), runAs: "nobody", container: { image: "small" } };
  const { launch } = planPart({ jobsDir, paths, runAs: undefined }, await assignedEntry({ spec }));
  expect(launch).toMatchObject({
    environment: { TMPDIR: join(folder, tmp), OMPI_MCA_plm_rsh_agent: join(folder, program) },
  });
});

it.skipIf(process.getuid?.() !== 0).each<readonly [Partial<JobSpec>, string]>([
  [{ account: { kind: "node", name: "daemon" } }, "is a system account"],
  [{ account: { kind: "mesh", name: "daemon", uid: 2_040_000_000 }, runAs: "daemon" }, "is a system account"],
  [{ account: { kind: "node", name: "root", system: true } }, "only for operators"],
  [{ account: { kind: "node", name: "not-here" } }, "there is no user not-here"],
])("refuses a contributor's job with %j (as root)", async (more, reason) => {
  const paths = { rshProgram: "/rsh", path: "/bin", home: "/root" };
  const entry = await assignedEntry({ spec: { ...jobSpec(1), confined: true, ...more } });
  const { launch } = planPart({ jobsDir: "/data/jobs", paths, runAs: undefined }, entry);
  expect(launch).toHaveProperty("reason", expect.stringContaining(reason));
});

const withInputs = { inputsFrom: [jobId(1)] };

it.each<readonly [string, Partial<JobSpec>, string]>([
  ["a job with files", withInputs, "/run/gm/7/code"],
  ["a resumed job", { ...withInputs, resumes: { job: jobId(5), first: jobId(2) } }, "/run/gm/2/code"],
  ["an empty job", {}, "/data/jobs/7.1/code"],
])("gives %s its working directory", async (_, more, workingDirectory) => {
  const paths = { rshProgram: "/rsh", path: "/bin", home: "/root", viewRoot: "/run/gm" };
  const entry = await assignedEntry({ spec: { ...jobSpec(1), container: { image: "small" }, ...more } });
  const plan = planPart({ jobsDir: "/data/jobs", paths, runAs: undefined }, entry);
  expect(plan.jobLaunch).toMatchObject({ workingDirectory });
  expect(plan.launch).toMatchObject({ logDirectory: "/data/jobs/7.1/logs" });
});

it.each([
  ["folder", "d", "/sets/$SET", {}, "/sets/b"],
  ["s3", "d", "bucket/$SET/$GPUMESH_JOB_ID", {}, "bucket/b/7"],
  ["azureBlob", "d", "$web/$SET", {}, "$web/b"],
  ["smb", "d", "server/c$/$SET", {}, "server/c$/b"],
  ["folder", "d", "/$SET/a$unset", {}, "/b/a$unset"],
  ["command", "d", "mount $SET", {}, "mount $SET"],
  ["s3", ".pool/d", "bucket/$SET", {}, "bucket/$SET"],
  ["s3", "d", "bucket/$SET", { hasLiteralVolumes: true }, "bucket/$SET"],
] as const)(
  "the %s volume %s at %s of an attempt with %j gives: %s",
  async (kind, path, source, facts, result) => {
    const paths = { rshProgram: "/rsh", path: "/bin", home: "/root" };
    const spec = {
      ...jobSpec(1),
      environment: [{ name: "SET", value: "b" }],
      volumes: [{ kind, path, source }],
    };
    const entry = await assignedEntry({ spec });
    const attempt = { ...entry.attempt, ...facts };
    const { launch, volumes } = planPart(
      { jobsDir: "/data/jobs", paths, runAs: undefined },
      { ...entry, attempt },
    );
    expect(launch.kind === "refused" ? launch.reason : volumes[0]?.source).toContain(result);
  },
);

it.each([
  [{}, "/data/jobs/7.1/code/work/"],
  [{ startsInAttemptFolder: true }, "/data/jobs/7.1/work/"],
] as const)("finds the output of a previous attempt with %j below %s", async (facts, folder) => {
  const outputDirectories = [{ id: "MODEL", pathPrefix: "$GPUMESH_JOB_TEMP", pathSuffix: "m" }];
  const entry = await assignedEntry({ spec: { ...jobSpec(1), outputDirectories } });
  const ledger = await Ledger.open(temporaryFolder());
  await ledger.write({ ...entry, kind: "stopped", attempt: { ...entry.attempt, ...facts } });
  const paths = { rshProgram: "/rsh", path: "/bin", home: "/root" };
  const { launch } = planPart(
    { jobsDir: "/data/jobs", paths, runAs: undefined, ledger },
    { ...entry, attempt: { ...entry.attempt, number: 2, previous: 1 } },
  );
  expect(launch).toHaveProperty("environment.GPUMESH_PREV_OUTPUT_MODEL", expect.stringContaining(folder));
});
