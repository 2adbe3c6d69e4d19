import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 3, slots: 4 });
});
afterAll(() => mesh?.stop());

/** Runs a script in a new folder, and returns its stdout. */
function type(script: string): Promise<string> {
  const options = {
    cwd: mkdtempSync(join(mesh.dir, "project-")),
    env: { ...process.env, GPUMESH_CONTEXT: mesh.contextDir },
  };
  const whole = `gpumesh() { '${process.execPath}' '${cliProgram}' "$@"; }\n${script}`;
  return new Promise((resolve, reject) => {
    execFile("bash", ["-ec", whole], options, (error, stdout) =>
      error ? reject(new Error(error.message + stdout)) : resolve(stdout),
    );
  });
}

const REOPEN = "'echo one; echo two >/dev/stdout; echo three'";
const TEXT = `a $HOME "b" $(c) it's`;
const SET_TEXT = `export Q='${TEXT.replace("'", String.raw`'\''`)}'`;

it.each([
  ["a job", `gpumesh run -- ${REOPEN}`],
  ["a batch script", `gpumesh slurm sbatch -QW -o log --wrap ${REOPEN} >&2; cat log`],
  [
    "a map",
    `echo a | gpumesh map --name m --lines - -- sh -c ${REOPEN} {items}; gpumesh job files get m >&2; cat job-*/stdout.txt`,
  ],
])("%s loses no output when it opens /dev/stdout", async (_, script) => {
  expect(await type(script)).toBe("one\ntwo\nthree\n");
});

it("a job loses no output while its daemon is down", async () => {
  const [down, written] = [join(mesh.dir, "down"), join(mesh.dir, "written")];
  const command = `echo one; until [ -e ${down} ]; do sleep 0.1; done; seq 50000 >/dev/stdout; touch ${written}`;
  const id = await mesh.submit({ command });
  await expect.poll(() => mesh.log(id).catch(String)).toBe("one\n");
  const daemon = mesh.daemon((await mesh.client.job(id)).attempts[0]?.parts[0]?.node ?? "");
  await daemon.kill();
  writeFileSync(down, "");
  await mesh.until(() => existsSync(written), "the job's output");
  await daemon.start();
  await mesh.succeeded(id);
  expect(await mesh.log(id)).toBe(await type("echo one; seq 50000"));
  await mesh.untilWhole();
});

it.each([
  ["--env NAME", "gpumesh run --env Q -- printenv Q"],
  [
    "--env NAME over a file",
    `echo '{ command: printenv Q, environmentVariables: { A: b } }' >j.yaml; gpumesh logs -f $(gpumesh job submit j.yaml --env Q)`,
  ],
  ["an argument", 'gpumesh run -- echo "$Q"'],
  [
    "--param",
    `gpumesh run --param "q=$Q" --env A={q} -- "test \\"\\$A\\" = {q} && echo '{q}' >$PWD/got" >&2; cat got`,
  ],
  [
    "the files of a sweep",
    `touch "$Q"; printf '%s\n' 'name: f' 'parameters: { f: { files: a* } }' job: "  command: basename parameters['f'] >$PWD/got" >s.yaml
     gpumesh sweep wait $(gpumesh sweep create s.yaml) >&2; cat got`,
  ],
])("text stays text in %s", async (_, script) => {
  expect(await type(`${SET_TEXT}\n${script}`)).toBe(`${TEXT}\n`);
});

it("ranks trials by a regular expression", async () => {
  const ranking = await type(
    String.raw`gpumesh run --param k=2,1 --metric 'got (\S+) points' --minimize -- 'echo got 9 points; echo got {k}.5 points'`,
  );
  expect(ranking).toMatch(/1\.5.*K=1.*\n.*2\.5.*K=2/);
});

it("a map names its failed and left items, and runs their batches again", async () => {
  const output = await type(`printf '%s\n' ant bad cat hung eel fox >list
    gpumesh map --name left --slots 1 --time 4s --batch 2 --lines list -- \
      sh -c '[ -e $0/cured ] || case $* in *bad) exit 1 ;; *hung) sleep 60 ;; esac; echo $*' $PWD {items} || :
    gpumesh job files get left --to first >&2 || :
    touch cured; again=$(gpumesh job rerun left --failed)
    { gpumesh job wait $again; gpumesh job files get $again --to second; } >&2
    cat first/{failed,left}-items.txt second/stdout.txt`);
  expect(output).toBe("bad\ncat\nhung\nant bad\ncat hung\n");
});

it("--inputs-from gives the tree as the first job left it", async () => {
  const show = 'find . -printf "%y %m %p\\n" | sort; cat out/last data/x';
  const change =
    "mkdir -p out/empty; echo w >out/3; chmod 750 out/3; ln -s $PWD/out/3 out/last; rm old; mv data raw; ln -s raw data";
  const [first, second] = (
    await type(`mkdir data; echo x >data/x; touch old
      gpumesh run --upload --name first -- '${change}; ${show}'; echo ===
      gpumesh run --inputs-from first -- '${show}; readlink out/last'`)
  ).split("===\n");
  expect(second).toBe(`${first}3\n`);
  expect(await type("gpumesh job files first")).not.toContain(".gpumesh");
});

it("- is a stream for a backup and its restore", async () => {
  const output = await type(`echo eight or more >words
    gpumesh mesh backup - --passphrase-file words | gpumesh mesh restore - --passphrase-file words --data none --dry-run >&2; ls`);
  expect(output).toBe("words\n");
});

it("- is no folder for a job's files", async () => {
  expect(await type("! gpumesh job files get 1 --to - 2>&1")).toContain("gpumesh job files cat 1 PATH");
});

it.each([
  ["--nodelist n2", "n2"],
  ["--nodelist 'n[1,3]'", "n1,n3"],
  ["--exclude 'n[1-2],elsewhere'", "n3"],
])("sbatch %s runs on %s", async (options, nodes) => {
  expect(
    await type(`gpumesh slurm sbatch -W -o log ${options} --wrap 'echo $GPUMESH_NODES' >&2; cat log`),
  ).toBe(`${nodes}\n`);
});

it("sbatch --hold takes one call, and sacct answers for fields that it does not record", async () => {
  const id = Number(await type("gpumesh slurm sbatch --parsable --hold --wrap true"));
  const { entries } = await mesh.client.audit({});
  expect(entries.filter(({ subject }) => subject === `job ${id}`)).toMatchObject([{ call: "SubmitJob" }]);
  expect(await type(`gpumesh slurm sacct -nP -j ${id} -o State,ConsumedEnergy,Reason`)).toBe(
    "PENDING||JobHeldUser\n",
  );
  await type(`gpumesh job release ${id}`);
  await mesh.succeeded(id);
});

it("a batch script has the node's Environment Modules", async () => {
  const script = String.raw`#!/bin/bash\nmodule load null\necho $LOADEDMODULES\n`;
  expect(
    await type(`printf '${script}' >s; gpumesh slurm sbatch -W -o log --export NONE s >&2; cat log`),
  ).toBe("null\n");
});

it("a node that has just stopped does not move a batch script to a copy", async () => {
  const leader = await mesh.leader();
  await mesh.daemon(leader.name === "n3" ? "n2" : "n3").kill();
  expect(await type(`gpumesh slurm sbatch -W -w ${leader.name} -o log --wrap 'echo here' >&2; cat log`)).toBe(
    "here\n",
  );
});
