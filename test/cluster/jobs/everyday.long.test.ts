import { execFile } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 2, slots: 4 });
});
afterAll(() => mesh?.stop());

/** Runs a script in a new project, and returns its stdout. It ends at the first command that fails. */
function type(lines: string): Promise<string> {
  const script = `set -e; gpumesh() { '${process.execPath}' -- '${cliProgram}' "$@"; }\n${lines}`;
  const env = {
    PATH: process.env["PATH"],
    HOME: mesh.dir,
    GPUMESH_CONTEXT: mesh.contextDir,
    GPUMESH_AGENT: "off",
  };
  const cwd = mkdtempSync(join(mesh.dir, "project-"));
  return new Promise((done, fail) =>
    execFile("sh", ["-c", script], { cwd, env }, (error, stdout) => (error ? fail(error) : done(stdout))),
  );
}

it("an env file reaches a job, a job file and a sweep, but neither their records nor their uploads", async () => {
  const said = await type(String.raw`
    printf 'TOKEN=hf#1\r\nNONE=\r\nRATE=1\r\n' >.env; ln -s .env link
    echo 'echo "$TOKEN [$NONE] $RATE" $(ls -A)' >t.sh
    gpumesh run --slots 1 --upload --env-file .env --env RATE=2 -- sh t.sh
    echo '{command: sh t.sh, slots: 1, env: {RATE: 3}}' >../job.yaml
    job=$(gpumesh job submit ../job.yaml --upload --env-file .env); gpumesh job wait $job >&2; gpumesh job logs $job
    sweep=$(gpumesh run -d --slots 1 --env-file .env --param x=1 -- sh t.sh {x}); gpumesh sweep wait $sweep >&2
    gpumesh job logs $((sweep + 1))
    gpumesh job show $job -o json >../shown; gpumesh sweep show $sweep -o json >>../shown; grep -c 'hf#1' ../shown || true`);
  expect(said).toBe("hf#1 [] 2 t.sh\nhf#1 [] 1 t.sh\nhf#1 [] 1 t.sh\n0\n");
});

it("a sweep's parameter wins over an env file, and --env keeps its secret secret", async () => {
  const said = await type(String.raw`
    printf 'LR=9\nPARAM_LR=9\n' >.env
    echo "{name: kept, parameters: {LR: {values: [4]}}, job: {command: echo \$LR \$PARAM_LR \$TOK, slots: 1, secrets: [TOK], env: {LR: \"parameters['LR']\"}}}" >sweep.yaml
    sweep=$(gpumesh sweep create sweep.yaml --env-file .env --env TOK=hush); gpumesh sweep wait $sweep >&2
    gpumesh job logs $((sweep + 1))
    { gpumesh job show $((sweep + 1)) -o json; gpumesh sweep show $sweep -o json; } | grep -c hush || true
    sweep=$(gpumesh run -d --slots 1 --env-file .env --param lr=5 -- 'echo $PARAM_LR'); gpumesh sweep wait $sweep >&2
    gpumesh job logs $((sweep + 1))`);
  expect(said).toBe("4 4 hush\n0\n5\n");
});

it.each([
  ["DATA=/data", "--env 'OUT=$DATE/out'", "${DATE}, which is not set"],
  ["CUDA_VISIBLE_DEVICES=0", "", "remove CUDA_VISIBLE_DEVICES"],
])("an env file with %s is refused beside %j", async (line, options, message) => {
  await expect(
    type(`echo ${line} >.env; gpumesh run --no-upload --env-file .env ${options} -- true`),
  ).rejects.toThrow(message);
});

it("a reference means the same in an env file, a job file and an option, and hides what it takes from the shell", async () => {
  const said = await type(String.raw`
    export RUN=seven
    value='$RUN:$GPUMESH_JOB_NAME:${"${"}UNSET:-$BASE/runs}'
    printf '%s\n' BASE=/data "A=$value" 'LD_LIBRARY_PATH=/x:$LD_LIBRARY_PATH' >.env
    echo "{name: refs, command: printenv A B C D LD_LIBRARY_PATH, slots: 1, env: {B: '$value'}, secrets: {C: '$value'}}" >job.yaml
    job=$(gpumesh job submit job.yaml --upload --env-file .env --env "D=$value"); gpumesh job wait $job >&2
    gpumesh job logs $job; gpumesh job show $job -o json | grep -c seven || true
    gpumesh job validate job.yaml 2>&1 | grep -c 'BASE}, which is not set'
    gpumesh run --slots 1 --param k=1 --env 'A=$RUN/{k}' -- "printenv A >$PWD/got" >&2; cat got`);
  expect(said).toBe(`${"seven:refs:/data/runs\n".repeat(4)}/x\n0\n1\nseven/1\n`);
});

it("the mesh refuses a reference that nothing resolves, in a job, a sweep, an update and a rerun", async () => {
  const job = { command: "true", env: { HF_TOKEN: "${HF_TOKEN}" } };
  const sweep = { name: "unset", parameters: { k: { values: [1] } }, job };
  const refusal = { kind: "faults", faults: [{ found: "${HF_TOKEN}, which is not set" }] };
  expect(await mesh.client.submit(JSON.stringify(job))).toMatchObject(refusal);
  expect(await mesh.client.createSweep(JSON.stringify(sweep))).toMatchObject(refusal);
  const queue = "job=$(gpumesh run -d --slots 1 --no-upload --begin 1h -- true)";
  for (const verb of ["update", "rerun"])
    await expect(type(`${queue}; gpumesh job ${verb} $job --env 'A=$UNSET'`)).rejects.toThrow(
      "which is not set",
    );
});

it("a changed value in an env file runs a cached setup again", async () => {
  const said = await type(String.raw`
    echo 'echo $KIND >"$VIRTUAL_ENV/kind"' >setup.sh
    for kind in a b; do
      echo KIND=$kind >.env
      gpumesh run --slots 1 --nodelist n1 --env-file .env --setup 'sh setup.sh' -- 'cat "$VIRTUAL_ENV/kind"'
    done`);
  expect(said).toBe("a\nb\n");
});

it("the results of an array and of a sweep come with one command, each in its own folder", async () => {
  const said = await type(String.raw`
    echo 'echo $1 >score; test $1 != 3' >t.sh
    array=$(gpumesh run -d --slots 1 --upload --array 1-3 -- 'sh t.sh $GPUMESH_ARRAY_INDEX'); gpumesh job wait $array >&2 || true
    gpumesh job files get $array score --to ../array 2>&1 | grep -o '_3 (failed)'
    cat ../array/$array'_1/score' ../array/$array'_3/score'
    sweep=$(gpumesh run -d --slots 1 --param x=4,5 -- sh t.sh {x}); gpumesh sweep wait $sweep >&2
    gpumesh job files get $sweep; cat job-$sweep/*/score`);
  expect(said).toBe("_3 (failed)\n1\n3\n4\n5\n");
});

it("a task starts after its counterpart, once the limit of the first array lets that run", async () => {
  const said = await type(String.raw`
    first=$(gpumesh run -d --slots 1 --no-upload --array 0-1%1 -- 'until [ -e b1 ] || [ $GPUMESH_ARRAY_INDEX = 1 ]; do sleep 0.1; done; touch a$GPUMESH_ARRAY_INDEX')
    second=$(gpumesh slurm sbatch --no-upload --parsable -a 0-1 -d aftercorr:$first --wrap 'cp a$SLURM_ARRAY_TASK_ID b$SLURM_ARRAY_TASK_ID')
    gpumesh slurm scontrol update JobId=$first ArrayTaskThrottle=2
    gpumesh job wait $second >&2; ls b?`);
  expect(said).toBe("b0\nb1\n");
});

it("singletons that are submitted together run one after the other", async () => {
  const said = await type(String.raw`
    for i in 1 2 3; do gpumesh slurm sbatch --no-upload --parsable -J link -d singleton --wrap 'echo + >>log; sleep 2; echo - >>log' >>ids & done; wait
    gpumesh job wait $(cat ids) >&2; tr -d '\n' <log`);
  expect(said).toBe("+-+-+-");
});

it("the progress bar of a rank shows while it moves", async () => {
  const said = await type(String.raw`
    gpumesh run --slots 1 --no-upload --nodes 2 --every-node -- 'printf "\r1/2" >&2; until grep -q "] 1/2" shown; do sleep 0.1; done' 2>shown
    cat shown`);
  expect(said).toContain("] 1/2");
});

it("a value for a switch does not become the command", async () => {
  await expect(type("gpumesh run --upload true -- sh t.sh")).rejects.toThrow("--upload takes no value");
});

it("a queued job changes its variables and dependencies, and a rerun still waits", async () => {
  const said = await type(String.raw`
    queue() { gpumesh run -d --slots 1 --no-upload "$@"; }
    needless=$(queue --set hold=true -- true); first=$(queue --name first --set hold=true -- 'echo first >>log')
    last=$(queue --after $needless --after $first --env A=old --env B=old -- 'echo $A $B >>log')
    doomed=$(queue --after $needless -- true)
    gpumesh job update $first --after $last 2>&1 | grep -o 'a cycle'
    gpumesh job update $last --after first --env A=new --unset-env B >&2
    again=$(gpumesh job rerun $last)
    gpumesh job cancel $needless 2>&1 | grep -c "job $doomed needs"
    gpumesh job release $first >&2; gpumesh job wait $last $again >&2; cat log`);
  expect(said).toBe("a cycle\n1\nfirst\nnew\nnew\n");
});

it("a task takes the files of its counterpart, although another task has failed", async () => {
  const said = await type(String.raw`
    touch code
    first=$(gpumesh run -d --slots 1 --upload --array 0-2 -- 'echo $GPUMESH_ARRAY_INDEX >score; test $GPUMESH_ARRAY_INDEX != 0')
    second=$(gpumesh run -d --slots 1 --array 0-2 --after aftercorr:$first --inputs-from $first -- cat score)
    gpumesh job wait $second >&2 || true; gpumesh job logs $second'_1'; gpumesh job logs $second'_2'`);
  expect(said).toBe("1\n2\n");
});

it("the tasks of a batch script on a copy see each other's files", async () => {
  const said = await type(String.raw`
    printf '#!/bin/sh\n#SBATCH -N2\nsrun sh -c "echo >shard-\\$SLURM_NODEID"\necho shard-* >model\n' >train.sbatch
    job=$(gpumesh job submit --upload train.sbatch); gpumesh job wait $job >&2
    gpumesh job files get $job model --to got >&2; cat got/model`);
  expect(said).toBe("shard-0 shard-1\n");
});

it("a job that follows a job in place keeps its wait through an update, and may not run on a copy", async () => {
  const said = await type(String.raw`
    echo old >model; echo 'until [ -e go ]; do sleep 0.1; done; echo new >model' >train.sh
    train=$(gpumesh run -d --slots 1 -- sh train.sh)
    score=$(gpumesh run -d --slots 1 --inputs-from $train -- cat model)
    gpumesh job update $score --after none >&2
    gpumesh run -d --slots 1 --upload --after $train -- cat model 2>&1 | grep -o 'gpumesh job wait'
    touch go; gpumesh job wait $score >&2; gpumesh job logs $score`);
  expect(said).toBe("gpumesh job wait\nnew\n");
});
