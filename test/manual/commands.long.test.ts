// Needs: root, python
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { isReference, readManual } from "../docs/page.ts";
import { commandLines } from "./command-lines.ts";
import { environmentFor } from "./shell.ts";

// Each command of the manual runs against one development mesh and has to succeed, unless it is named below.
// A page finds the mesh idle and must not rely on other pages. To run one page:
//
//     npx vitest run manual/commands -t docs/jobs/results.md

const dir = mkdtempSync(join(tmpdir(), "gm-"));
const data = join(dir, "home/.gpumesh-dev");
const env = environmentFor({ dir, contextDir: join(data, "context") });
/** Nothing listens here. It takes the place of every server that the manual names. */
const nowhere = "https://127.0.0.1:1";

const writes =
  "cd $AZ_BATCHAI_JOB_TEMP; mkdir runs; echo accuracy=0.9 | tee model.pt runs/1 metrics.csv config.json";
/** Jobs are submitted when a command of the page first needs them. */
const jobsOfPage = new Map<() => Promise<string>, string>();
const running = oncePerPage(async () => {
  const id = await typed(`gpumesh run -d --slots 4 -- sh -c '${writes}; exec sleep 900'`);
  await run(`gpumesh job logs -f ${id}`, /accuracy/);
  return id;
});
const sweep = oncePerPage(async () => {
  const id = await typed("gpumesh sweep create sweep.json");
  await typed(`gpumesh sweep wait ${id}`);
  return id;
});

const saved = oncePerPage(async () => {
  const id = await typed(
    "gpumesh run -d --slots 1 --upload --checkpoint out -- 'echo 1 | tee out/model >out/best'",
  );
  await typed(`gpumesh job wait ${id}`);
  return id;
});

/** The manual's names and numbers, and what they are in this mesh. */
const names: readonly (readonly [RegExp, () => string | Promise<string>])[] = [
  [
    /(?<=update )12(?= --at-once)/,
    async () => typed(`gpumesh run -d --array 0-9 --after ${await running()} -- true`),
  ],
  [/(?<=update )13(?= --env)/, async () => typed(`gpumesh run -d --after ${await running()} -- true`)],
  [/^(?=.*--env HF_TOKEN)/, () => "HF_TOKEN=made-up "],
  [/^(?=.*hf:\/\/)/, () => `HF_ENDPOINT=${nowhere} `],
  [/(?<=get )12(?= metrics\.json)/, sweep],
  [
    /(?<=job cancel )'\*exp\*'/,
    async () => typed(`gpumesh run -d --name exp-1 --after ${await running()} -- true`).then(() => "'*exp*'"),
  ],
  [
    /(?<=job wait )'exp\*'/,
    () => typed("gpumesh run -d --slots 1 --name exp2 -- true").then(() => "'exp2*'"),
  ],
  [/--array 0-999%50(?= --max-failures)/, () => "--array 0-2 --upload"],
  [/(?<=--time 2h )--gpus 4/, () => "--slots 2"],
  [
    /(?<=--node )gpu2/,
    async () => /dev\d/.exec(await typed(`gpumesh job show ${await running()}`))?.[0] ?? "",
  ],
  [/gpu-\[1-4\]/, () => "dev[1-3]"],
  [/(?<=job (?!rerun).*)\b(?:12|1|2)(?= [^1]|$)/, running],
  [/12 13 14_7|(?<=job rerun )12/, ended],
  [/(?<=job wait )12/, () => typed("gpumesh job submit --array 0-9 job.json")],
  [/(?<=sweep [a-z-]+ )12/, sweep],
  [/(?<=run --in )dev/, () => typed("gpumesh shell -d --nodes 2 --slots 1 --upload")],
  [/(?<=--resume-from )12/, saved],
  [/(?<=job:\/\/|--from-job )sft/, saved],
  [/\$ckpt/, async () => `job://${await saved()}/out`],
  [/(?<=job cancel )(?:20-25 31|41)/, async () => typed(`gpumesh run -d --after ${await running()} -- true`)],
  [/--gpus 1(?= --time 5m| --upload)/, () => "--slots 1"],
  [/(?<=--slots 4 )--gpus 1/, () => "--begin 1h"],
  [/(?<=--rank )3/, () => "0"],
  [/(?<=-- )nvidia-smi/, () => "true"],
  [
    /(?<=join-token revoke ).*/,
    async () => /gpumesh1\/\S+/.exec(await typed("gpumesh join-token"))?.[0] ?? "",
  ],
  [/(?<=remove )gpu-7(?= --now)/, () => "dev2"],
  [/(?<!--name )\b(?:gpu-12|gpu-1|gpu-7|n4)\b/, () => "dev3"],
  [/\b(?:gpu-13|gpu-2)\b/, () => "dev2"],
  [/gpu-3/, () => "dev1"],
  [/(?<=-- )python(?= )/, () => "python3"],
  [/provider set aws/, () => "provider set aws examples/providers/aws"],
  [/files get/, () => "files get --force"],
  [/torchrun/, () => join(dir, "bin/torchrun")],
  [/(?<=tar c )(?:results|\/var\/log)/, () => `-C ${env.HOME} mnist`],
  [/10\.0\.7\.4 .*/, () => addresses().join(" ")],
  [/\/var\/lib\/gpumesh/, () => typed("gpumesh up --stop").then(() => join(data, "dev1"))],
  [/s3:\/\/models\/llama\S*/, () => `s3://models/llama,endpoint=${nowhere}`],
  [/https:\/\/hooks.*/, () => nowhere],
  [/\/usr\/local\/bin\/page-me/, () => "/bin/true"],
  [/jobs\.txt/, writeEmptySacct],
  [/\/mnt\/backups/, () => join(dir, "backups")],
  [/--mail .*/, () => "--mail root@localhost"],
  [/--from \S+ --until \S+/, () => `--from ${inDays(1)} --until ${inDays(2)}`],
  [/SUBNET-ID/, () => `${subnet} --endpoint ${nowhere} --authority ${nowhere}`],
  [/(?<=--port )7070|(?<=-L )9000/, () => "0"],
];

/** The output of the manual's `sacct` on a cluster without jobs. */
function writeEmptySacct(): string {
  const file = join(dir, "jobs.txt");
  writeFileSync(file, "JobID|User|Submit|Eligible|Elapsed|Timelimit|AllocTRES\n");
  return file;
}

/** Commands that go on until Ctrl-C, and what they have printed by then. */
const goOn: readonly (readonly [RegExp, RegExp])[] = [
  [/job logs -f|files tail -f/, /accuracy=0\.9/],
  [/dashboard|job forward/, /http:\/\/(?:localhost|127\.0\.0\.1):\d+/],
  [/events -f/, /job/],
  [/--export/, /the export fails|has rclone/],
];

/** Commands for a situation that this mesh is not in, and how it says so. */
const refusals: readonly (readonly [RegExp, RegExp])[] = [
  [/files get .*--checkpoint/, /has no replicated checkpoint/],
  [/shell .*--gpus/, /no node of pool default has any/],
  [/shell --gpu /, /pool research has no node yet/],
  [/simulate queue/, /has no job that ran on GPUs/],
  [/RESUME_FLAG/, /replace RESUME_FLAG/],
  [/job rerun .*--resume/, /submitted without --checkpoint/],
  [/job test-resume/, /has no checkpoint directory/],
  [/--resume-from s3/, /cannot resume from s3/],
  [/job export 12$/, /has no export to try again/],
  // test/cluster/storage/hub.long.test.ts has a hub.
  [/hf:\/\//, /cannot reach 127\.0\.0\.1:1/],
  [/--data mnist:/, /no data set mnist/],
  [/resubmit-failed/, /no trial of sweep \d+ has failed/],
  [/confirm-dead/, /Make sure that the machine is off/],
  [/mesh upgrade/, /Upgrade one machine first/],
  [/pool history/, /pool h100 is not autoscaled/],
];

/** Changes that another page would notice, and the commands that undo them when the page ends. */
const undos: readonly (readonly [RegExp, string])[] = [
  [/node drain (dev\d(?: dev\d)*)/, "node resume"],
  [/node reserve (dev\d(?: dev\d)*)/, "node release"],
  [/--name (train) .*--export/, "job remove --yes"],
  [/job export (\d+) s3/, "job remove --yes"],
  [/user create (\S+)/, "user remove"],
  [/api-token create (\S+)/, "api-token revoke"],
  [/notify add (\S+)/, "notify remove"],
  [/pool create (\S+)/, "pool delete --now"],
  [/provider (?:set|azure) (\S+)/, "provider remove"],
];

/** These cannot be undone, so they run after all pages: first those that take nodes away, then those that stop the daemons. */
const lastRounds = [/node remove/, /mesh recover|mesh record|simulate replay/];

const subnet = "/subscriptions/s/resourceGroups/g/providers/Microsoft.Network/virtualNetworks/v/subnets/n";
const small = {
  slotsPerNode: 1,
  customToolkitSettings: { commandLine: "echo accuracy=0.9 | tee ckpt metrics.json" },
};
const files: Readonly<Record<string, string>> = {
  "home/job.json": JSON.stringify(small),
  "home/job.yaml": JSON.stringify(small),
  "home/sweep.json": JSON.stringify({ name: "search", parameters: { LR: { values: [1, 2] } }, job: small }),
  "home/pool.yaml": "{}",
  // test/journeys/team.test.ts uses the real one.
  "home/rules.yaml": "{}",
  "home/fit.yaml": "{name: fit, slotsPerNode: 1, command: python3 train.py}",
  "home/score.yaml": "{after: [fit], slotsPerNode: 1, command: python3 eval.py}",
  "home/.gpumeshignore": ".*\nerrors\n",
  "home/.cache/huggingface/hub/models--gpt2/snapshots/607a30d/config.json": "{}",
  "home/train.py": "for name in 'model.pt', 'ckpt', 'logs': open(name, 'w')",
  "home/train.yaml": JSON.stringify(small),
  "home/prepare.py": "",
  "home/eval.py": "",
  "home/test.py": "",
  "home/score.py": "",
  "home/images/cat.jpg": "",
  "home/prompts.txt": "a cat\n",
  "home/passphrase.txt": "a long passphrase\n",
  "home/key.txt": "key",
  "home/.ssh/config": "",
  "home/id_ed25519.pub": "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5",
  "home/mnist/digits": "0123",
  "home/nodes.csv": "sn,cpu_milli,memory_mib,gpu,model\na,64000,262144,2,P100\n",
  "home/pods.csv": "name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec\np,1000,1024,1,1000,\n",
  // Programs that machines of a real mesh have. None of these reaches another machine.
  "bin/torchrun": "#!/bin/sh",
  "bin/sendmail": "#!/bin/sh",
  "home/examples/providers/aws/create": "#!/bin/sh\nexit 1",
  "home/examples/providers/aws/delete": "#!/bin/sh\nexit 1",
  "home/examples/providers/aws/list": "#!/bin/sh\necho '{\"vms\": []}'",
};

beforeAll(async () => {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, path)), { recursive: true });
    writeFileSync(join(dir, path), text, { mode: 0o755 });
  }
  await typed("gpumesh up --dev 3 --slots 8");
});
afterAll(async () => {
  await typed("gpumesh up --stop");
  rmSync(dir, { recursive: true, maxRetries: 10 });
});

// The reference has only synopses in its code blocks, and test/install runs the quickstart on clean machines.
// test/tools follows the page on AWS against an emulator, and test/journeys the one on GlusterFS.
const testedElsewhere = new Set([
  "docs/quickstart.md",
  "docs/operating/aws.md",
  "docs/operating/glusterfs.md",
]);
const pages = readManual().filter((page) => !isReference(page) && !testedElsewhere.has(page.path));

for (const round of [undefined, ...lastRounds])
  for (const page of pages) {
    const lines = commandLines(page).filter((line) => lastRounds.find((which) => which.test(line)) === round);
    if (lines.length === 0) continue;
    describe(`${page.path}:`, () => {
      const done: string[] = [];
      afterAll(() => restoreMesh(done));

      it.each(lines)("%s", async (line) => {
        let local = line;
        for (const [name, here] of names) if (name.test(local)) local = local.replace(name, await here());
        const [until, refusal] = [goOn, refusals].map(
          (table) => table.find(([which]) => which.test(line))?.[1],
        );
        const { code, output } = await run(local, until);
        if (code === 0 || until !== undefined) done.push(local);
        const expected = until ?? refusal;
        if (expected !== undefined) expect(output).toMatch(expected);
        // `doctor` exits with 4 after a warning, and on a machine that others use too the default port may be taken.
        const isGood = code === 0 || (code === 4 && line.includes("doctor --machine"));
        if (until === undefined) expect(isGood, `${local}\n${output}`).toBe(refusal === undefined);
      });
    });
  }

/** Ends the jobs of a page, and undoes those of its commands that the page has not undone itself. */
async function restoreMesh(done: readonly string[]): Promise<void> {
  if (jobsOfPage.size > 0) await typed("gpumesh job cancel --now --user me");
  jobsOfPage.clear();
  const pending = new Set<string>();
  for (const line of done) {
    pending.delete(line);
    for (const [change, undo] of undos) {
      const subject = change.exec(line)?.[1];
      if (subject !== undefined) pending.add(`gpumesh ${undo} ${subject}`);
    }
  }
  for (const line of [...pending].toReversed()) await typed(line);
}

async function run(line: string, until?: RegExp): Promise<{ code: number | null; output: string }> {
  const shell = spawn("bash", ["-o", "pipefail", "-c", line], { env, cwd: env.HOME, timeout: 60_000 });
  shell.stdin.end(/secret set|job remove/.test(line) ? "y\n" : "");
  let output = "";
  for (const stream of [shell.stdout, shell.stderr])
    stream.setEncoding("utf8").on("data", (text: string) => {
      output += text;
      if (until?.test(output) === true) shell.kill("SIGINT");
    });
  await once(shell, "close");
  return { code: shell.exitCode, output };
}

/** What a command prints that has to succeed. */
async function typed(line: string): Promise<string> {
  const { code, output } = await run(`${line} 2>errors || { cat errors; false; }`);
  if (code !== 0) throw new Error(`${line}: ${output}`);
  return output.trim();
}

async function ended(): Promise<string> {
  const id = await typed("gpumesh job submit job.json");
  await typed(`gpumesh job wait ${id}`);
  return id;
}

function oncePerPage(submit: () => Promise<string>): () => Promise<string> {
  return async () => {
    const id = jobsOfPage.get(submit) ?? (await submit());
    jobsOfPage.set(submit, id);
    return id;
  };
}

function addresses(): readonly string[] {
  const context = readFileSync(join(env.GPUMESH_CONTEXT, "context.json"), "utf8");
  return (JSON.parse(context) as { addresses: string[] }).addresses;
}

function inDays(days: number): string {
  return new Date(Date.now() + days * 86_400_000).toISOString();
}
