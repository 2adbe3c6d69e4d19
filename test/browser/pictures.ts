import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectMesh } from "../../cli/client/client.ts";
import { repositoryRoot } from "../machine.ts";
import { cliProgram } from "../programs.ts";
import { launchChromium } from "./chromium.ts";

// `npm run pictures` makes the pictures in docs/images from a busy development mesh with fake GPUs.

/** Prints a falling loss, two steps a second. */
const TRAINING = `for step in $(seq 1200); do
  awk "BEGIN { srand($step); print \\"step $step  loss=\\" int(1800 + 7000 / (1 + $step / 9) + 300 * rand()) / 1000 }"
  sleep 0.5
done`;

/** In the order of submission. The last one finds too few free GPUs. */
const JOBS = [
  { user: "nlp-team", name: "llama-pretrain", nodes: 2, gpus: 6 },
  { user: "vision-team", name: "vit-finetune", nodes: 1, gpus: 4 },
  { user: "speech-team", name: "whisper-eval", nodes: 1, gpus: 2 },
  { user: "vision-team", name: "clip-embed", nodes: 1, gpus: 3 },
  { user: "speech-team", name: "tts-train", nodes: 2, gpus: 8 },
];

const dir = mkdtempSync(join(tmpdir(), "gm-pictures-"));
const env = { ...process.env, GPUMESH_AGENT: "off", GPUMESH_CONTEXT: join(dir, "context") };

function gpumesh(...words: readonly string[]): string {
  return execFileSync(process.execPath, [cliProgram, ...words], { env, encoding: "utf8", stdio: "pipe" });
}

async function submitJobs(): Promise<void> {
  for (const user of new Set(JOBS.map((job) => job.user))) {
    // A daemon that is not root refuses the jobs of lower roles.
    const [, token = ""] =
      /gpumesh login (\S+)/.exec(gpumesh("user", "create", user, "--role", "operator")) ?? [];
    gpumesh("login", token, "--context-dir", join(dir, user));
  }
  for (const { user, ...job } of JOBS) {
    const mesh = await connectMesh({ context: join(dir, user) });
    const jobFile = { ...job, launch: { everyNode: { commandLine: TRAINING } } };
    const submitted = await mesh.submit(JSON.stringify(jobFile)).finally(() => mesh.close());
    if (submitted.kind === "faults") throw new Error(JSON.stringify(submitted.faults));
  }
}

async function takePictures(link: string): Promise<void> {
  const browser = await launchChromium();
  try {
    const page = await browser.newPage({ locale: "en-GB" });
    const take = async (name: string, place: string, text: string, height: number): Promise<void> => {
      await page.setViewportSize({ width: 1200, height });
      await page.evaluate(`location.hash = "#/${place}"`);
      await page.getByText(text).first().waitFor({ timeout: 180_000 });
      await page.screenshot({ path: join(repositoryRoot, "docs/images", name) });
      console.log(`docs/images/${name}`);
    };
    await page.goto(link);
    // By that step the charts have several samples of the GPUs.
    await take("job.png", "job/1", "step 70 ", 850);
    await take("dashboard.png", "", "of 24 GPUs in use", 775);
  } finally {
    await browser.close();
  }
}

try {
  gpumesh("up", "--dev", "3", "--fake-gpus", "8", "--slots", "64", "--data", dir);
  await submitJobs();
  const dashboard = spawn(process.execPath, [cliProgram, "dashboard"], { env });
  const [link] = (await once(dashboard.stdout, "data")) as [Buffer];
  await takePictures(link.toString().trim()).finally(() => dashboard.kill());
  gpumesh("job", "cancel", `1-${JOBS.length}`);
} finally {
  gpumesh("up", "--stop", "--data", dir);
  rmSync(dir, { recursive: true, maxRetries: 10 });
}
