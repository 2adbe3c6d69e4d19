// Needs: root
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { readManual } from "../docs/page.ts";
import { environmentFor } from "./shell.ts";
import { expectShown, transcripts } from "./transcript.ts";

// The transcripts of one page run in order on a new development mesh. test/install runs the quickstart on clean machines.

const TRAIN = `import os
os.makedirs("out", exist_ok=True)
done = int(open("out/model.pt").read()) if os.path.exists("out/model.pt") else 0
for epoch in done + 1, done + 2:
    print(f"epoch {epoch}: loss={1 / epoch:.2f}")
    with open("out/model.pt", "w") as file: file.write(f"{epoch:4}")
`;

const pages = readManual()
  .map((page) => ({ path: page.path, steps: transcripts(page).flat() }))
  .filter(({ path, steps }) => steps.length > 0 && path !== "docs/quickstart.md");

it.each(pages)("$path shows what its commands print", async ({ steps }) => {
  const dir = mkdtempSync(join(tmpdir(), "gm-"));
  const env = environmentFor({ dir, contextDir: join(dir, "home/.gpumesh-dev/context") });
  const cwd = join(env.HOME, "project");
  const type = async (line: string) => {
    const { stdout } = await promisify(execFile)("sh", ["-c", `exec 2>&1 </dev/null; ${line}`], {
      cwd,
      env,
    }).catch((error: unknown) => expect.fail(`${line}\n${(error as { stdout: string }).stdout}`));
    return stdout.replaceAll(env.HOME, "~");
  };
  mkdirSync(cwd);
  writeFileSync(join(cwd, "train.py"), TRAIN);
  onTestFinished(async () => {
    await type("cd && gpumesh up --stop");
    rmSync(dir, { recursive: true, maxRetries: 10 });
  });
  await type("cd && gpumesh up --dev 1 --fake-gpus 2");
  for (const step of steps) expectShown(step, await type(step.command));
});
