import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, it } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { borrowMesh } from "../../harness/shared-mesh.ts";

const mesh = await borrowMesh();

/** The stdout and stderr of a script in a new project. It goes on after a failure. */
async function transcript(lines: string): Promise<string> {
  const shell = spawn("sh", ["-c", `exec 2>&1; gpumesh() { "$NODE" -- "$CLI" "$@"; }\n${lines}`], {
    cwd: mkdtempSync(join(mesh.dir, "project-")),
    env: {
      PATH: process.env["PATH"],
      HOME: mesh.dir,
      NODE: process.execPath,
      CLI: cliProgram,
      GPUMESH_CONTEXT: mesh.contextDir,
      GPUMESH_AGENT: "off",
    },
  });
  const [said] = await Promise.all([text(shell.stdout), once(shell, "close")]);
  return said;
}

it("run fetches what a failed job has written, and keeps its exit code", async () => {
  const said = await transcript(`
    echo 'mkdir ckpt; echo weights >ckpt/last; touch other; exit 3' >t.sh
    gpumesh run --download plots --download ckpt -- sh t.sh; echo exit $?; cat job-*/ckpt/last; ls job-*`);
  expect(said).toMatch(/job \d+ has no file plots/);
  expect(said).toMatch(/exit 3\nweights\nckpt\n$/);
});

it.concurrent.for([
  ["is at its second file", "echo >out/rank0.pt; exec >out/rank1.pt sleep 600"],
  [
    "ends its first file late",
    "ln -s rank1.pt out/last.pt; sleep 32 >out/rank1.pt; echo >out/rank2.pt; sleep 600",
  ],
  ["writes under another name", "echo >out/rank0.pt; exec >out/rank1.pt.tmp sleep 600"],
  ["pauses between its files", "for n in $(seq 600); do echo >out/best-rank$n.bin; sleep 0.5; done"],
  ["pauses between NumPy's files", "for n in $(seq 600); do echo >out/rank$n.npz; sleep 0.5; done"],
])("a folder does not come in part if its long save %s", async ([, save], { expect }) => {
  const said = await transcript(`
    id=$(gpumesh run -d --upload --slots 1 -- 'mkdir out; ${save}' 2>/dev/null)
    until gpumesh job files $id | grep -q rank1; do sleep 0.2; done
    gpumesh job files get $id out; echo "exit $?"; find job-$id -name '*.pt' -printf '%f\\n' | sort; gpumesh job cancel $id`);
  // On a slow machine the download begins so late that it sees the end of the one save that has one.
  expect(said).toMatch(/still saving .*\nexit 1\n|exit 0\nlast\.pt\nrank1\.pt\nrank2\.pt\n/s);
});

it.concurrent.for([
  ["a named file of each task", "--array 0-1", "echo w >new; mv new model.pt", "model.pt", 2],
  ["a named link", "", "echo w >new; mv new model.pt; ln -sf model.pt last.pt", "last.pt", 1],
  ["a folder of results", "", "mkdir -p emb; echo w >emb/$(date +%s).parquet", "emb", 1],
] as const)("%s comes while the job keeps writing", async ([, options, step, path, count], { expect }) => {
  const said = await transcript(`
    id=$(gpumesh run -d --upload --slots 1 ${options} -- 'while sleep 1; do ${step}; done' 2>/dev/null)
    until [ "$(gpumesh job files $id | grep -c ${path})" -ge ${count} ]; do sleep 0.2; done
    gpumesh job files get $id ${path} --to got; echo "exit $?"; find got -type f | xargs cat; gpumesh job cancel $id`);
  expect(said).toContain(`exit 0\n${"w\n".repeat(count)}`);
});

it("job submit --wait fetches into a chosen folder, and replaces no file", async () => {
  const said = await transcript(`
    for word in one other; do
      echo "command: echo $word >score" >job.yaml
      gpumesh job submit job.yaml --wait --download score --download-to ../got; echo exit $? $(cat ../got/score)
    done`);
  expect(said.match(/^exit .*/gm)).toEqual(["exit 0 one", "exit 1 one"]);
  expect(said).toContain("in another version");
});

it("the line that a refused download prints replaces the files", async () => {
  const said = await transcript(`
    for word in one other; do
      gpumesh run --download logs --download none --download-to 'my got' -- "echo $word >logs/l" 2>said
    done
    cat 'my got/logs/l'; eval "$(sed -n 's/^To .*: gpumesh/gpumesh/p' said)" 2>said; echo exit $?; cat 'my got'/logs/*`);
  expect(said).toBe("one\nexit 0\nother\n");
});

it("a download fails if one array task lacks the path", async () => {
  const said = await transcript(`
    gpumesh run --slots 1 --array 1-2 --download m -- '[ $GPUMESH_ARRAY_INDEX = 2 ] || echo got >m'; echo exit $? $(cat job-*/*/m)`);
  expect(said).toMatch(/job \d+_2 has no file m;[^]*exit 1 got\n$/);
});

it("a job with a download does not run in place", async () => {
  const said = await transcript(`
    gpumesh run --checkpoint ckpt --download ckpt --download-to ../ran -- 'echo a >ckpt/a'; echo exit $? $(cat ../ran/ckpt/a)
    printf '#!/bin/sh\\necho b >b\\n' >s.sh
    gpumesh job submit s.sh --wait --download b --download-to ../ran; echo exit $? $(cat ../ran/b)
    gpumesh run --no-upload --download b -- sh s.sh; echo exit $? $(ls)`);
  expect(said.match(/^exit .*/gm), said).toEqual(["exit 0 a", "exit 0 b", "exit 2 s.sh"]);
  expect(said).toContain("remove --download");
});

it("run fetches from each trial of a sweep", async () => {
  const said = await transcript(
    `gpumesh run --slots 1 --param x=4,5 --download score -- 'echo {x} >score'; cat job-*/*/score`,
  );
  expect(said).toMatch(/\n4\n5\n$/);
});

it("a download is refused where nothing waits, and other guesses lead to it", async () => {
  const said = await transcript(`
    echo 'command: ls' >job.yaml
    gpumesh run -d --download a ls; echo exit $?
    gpumesh job submit job.yaml --download a; echo exit $?
    gpumesh run --export ./local ls; echo exit $?
    for outputs in '[ckpt]' '{ckpt: ./x}'; do echo "{command: ls, outputs: $outputs}" | gpumesh job validate -; echo exit $?; done`);
  const answers = said.split("exit 2\n").slice(0, -1);
  expect(
    answers.map((one) => /--download/.test(one) && /job files get/.test(one)),
    said,
  ).toEqual(Array(5).fill(true));
});

it.each(["data/", "data/*", "*.csv"])(
  "an upload names the folder that git's rule %s leaves out",
  async (rule) => {
    const said = await transcript(`
    git init -q; mkdir data __pycache__ myenv .cache; touch data/a.csv __pycache__/a.pyc myenv/pyvenv.cfg .cache/a
    printf '%s\\n' '${rule}' __pycache__ myenv .cache >.gitignore
    gpumesh run --upload true; echo '!/data/**' >.gpumeshignore; gpumesh run --upload 'ls data'`);
    expect(said.match(/^the copy lacks .*/gm)).toEqual([
      "the copy lacks what git ignores in data/; to send it, add the line !/data/** to .gpumeshignore, or use run --data ./data",
    ]);
    expect(said).toContain("\na.csv\n");
  },
);

it("a job file lists secrets by name, --env wins over one, and no value is echoed", async () => {
  const said = await transcript(`
    echo '{command: echo got $A $B, secrets: [A, B]}' >job.yaml; export A=a
    gpumesh job logs $(gpumesh job submit job.yaml --wait --env B=b)
    gpumesh run --secret A=hush ls; gpumesh job submit job.yaml --secret A=hush
    echo '{command: ls, secrets: [A=hush]}' | gpumesh job validate -
    echo '{command: ls, secrets: [A], env: {A: 1}}' | gpumesh job validate -; echo twice $?`);
  expect(said).toContain("twice 2\n");
  expect(said).toContain("got a b\n");
  expect(said).not.toContain("hush");
});

it("tasks are called as they were typed, and --failed repeats the cancelled ones too", async () => {
  const said = await transcript(`
    a=$(gpumesh run -d --slots 1 --array 0-2 -- 'test $GPUMESH_ARRAY_INDEX != 0 && sleep 600')
    gpumesh job wait $a"_0"; gpumesh cancel $a"_1"; gpumesh cancel --now $a"_1" $a"_2"; gpumesh job wait $a
    b=$(gpumesh job rerun $a --failed); gpumesh job show $b; gpumesh cancel --now $b`);
  expect(said.match(/(?<=^job \d+)_\d(?= is being cancelled)/gm)).toEqual(
    expect.arrayContaining(["_1", "_2"]),
  );
  expect(said).toMatch(/^tasks +3 \(0-2\)$/m);
});
