import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { beforeEach, expect, it } from "vitest";
import { planUpload } from "./plan-upload.ts";

let home: string;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), "gpumesh-plan-"));
  return () => rmSync(home, { recursive: true });
});

/** The absolute path, whose parent now exists. */
function at(path: string): string {
  mkdirSync(dirname(join(home, path)), { recursive: true });
  return join(home, path);
}

function touch(...paths: readonly string[]): void {
  for (const path of paths) writeFileSync(at(path), "");
}

function planVenv(python: string) {
  touch("3.12.4/bin/python", "3.12.4/lib/python3.12/os.py");
  writeFileSync(at("env/pyvenv.cfg"), `home = ${dirname(python)}\n`);
  symlinkSync(python, at("env/bin/python"));
  return planUpload({ kind: "venv", prefix: at("env") }, null);
}

it("takes a venv's base interpreter along, by its own path and by uv's link", () => {
  symlinkSync("3.12.4", at("3.12"));
  const { folders } = planVenv(`${home}/3.12/bin/python`);
  expect(folders.map(({ paths }) => paths)).toEqual([[at("env")], [at("3.12.4"), at("3.12")]]);
});

it("does not take a folder of links for an interpreter", () => {
  symlinkSync(at("3.12.4/bin/python"), at(".local/bin/python"));
  expect(() => planVenv(at(".local/bin/python"))).toThrow(`${home}/3.12.4/bin/python -m venv`);
});

it("refuses a venv whose Python is gone", () => {
  expect(() => planVenv(at("3.9/bin/python"))).toThrow("has no working Python");
});

it.each([
  [true, ["src"]],
  [false, []],
])(
  "uploads only the modules of editable installs outside the job's code (a copy: %s)",
  (isCopy, importPaths) => {
    touch("code/src/own.py", "fork/pkg/_C.so", "fork/data/images.tar", "fork/.env");
    const packages = "env/lib/python3.12/site-packages";
    writeFileSync(at(`${packages}/own.pth`), `# comment\nimport os\n.\n${home}/gone\n${home}/code/src\r\n`);
    writeFileSync(
      at(`${packages}/__editable___pkg_1_finder.py`),
      `MAPPING: dict[str, str] = {'pkg': '${home}/fork/pkg'}\n`,
    );
    expect(planUpload({ kind: "conda", prefix: at("env") }, { folder: at("code"), isCopy })).toMatchObject({
      folders: [{ folder: at("env") }, { folder: at("fork"), except: [".env", "data"] }],
      importPaths,
    });
  },
);
