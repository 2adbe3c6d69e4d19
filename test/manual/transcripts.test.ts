import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { readManual } from "../docs/page.ts";
import { environmentFor } from "./shell.ts";

// A block of the language `console` shows commands with their output. Those of one page run in order on a new development
// mesh, and must print each line that the page shows, apart from numbers. `...` stands for lines that are left out.

const TRAIN = `import os
os.makedirs("out", exist_ok=True)
done = int(open("out/model.pt").read()) if os.path.exists("out/model.pt") else 0
for epoch in done + 1, done + 2:
    print(f"epoch {epoch}: loss={1 / epoch:.2f}")
    with open("out/model.pt", "w") as file: file.write(f"{epoch:4}")
`;

const pages = readManual()
  .map(({ path, blocks }) => ({
    path,
    text: blocks.flatMap(({ language, code }) => (language === "console" ? code : [])).join(""),
  }))
  .filter(({ text }) => text !== "");
const comparable = (text: string) =>
  text.split("\n").map((line) =>
    line
      .replaceAll(/\d[\d.]*(?: ?m?s\b)?/g, "N")
      .replaceAll(/\s+/g, " ")
      .trim(),
  );

it.each(pages)("$path shows what its commands print", async ({ text }) => {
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
  for (const step of text.split(/^\$ /m).slice(1)) {
    const [command = "", ...shown] = step
      .trimEnd()
      .split("\n")
      .filter((line) => line !== "...");
    const output = await type(command);
    expect
      .soft(comparable(output), `$ ${command}\n${output}`)
      .toEqual(expect.arrayContaining(comparable(shown.join("\n"))));
  }
});
