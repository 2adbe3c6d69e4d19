import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { filesOfFolder, type ListOptions } from "./files-of-folder.ts";
import { ENVIRONMENT_USES, LAYOUTS, makeProject } from "./layouts.fixture.ts";

/** Gives each row to the Python function `decide`. */
function decideInPython(decide: string, rows: readonly unknown[]): readonly string[] {
  const program = `import gpumesh, json, pathlib, sys, warnings
${decide}
print(json.dumps([decide(*row) for row in json.load(sys.stdin)]))`;
  const cwd = join(import.meta.dirname, "../../../../clients/python");
  const said = execFileSync("python3", ["-Bc", program], { cwd, input: JSON.stringify(rows) });
  return JSON.parse(said.toString()) as string[];
}

it("the Python client refuses the same uploads as the CLI, and warns of the others", () => {
  const decide = `def decide(folder, command):
    folder = pathlib.Path(folder).resolve()
    with warnings.catch_warnings(record=True) as said:
        try: gpumesh._list_code(folder, {"command": command})
        except gpumesh.GpumeshError: return "refuse"
    return "note" if said else "upload"`;
  const found = decideInPython(
    decide,
    LAYOUTS.map(([, names, command]) => [makeProject(names), command]),
  );
  const agrees = (outcome: string, nth: number): boolean =>
    found[nth] === outcome || (outcome === "upload" && found[nth] === "note");
  expect(LAYOUTS.filter(([outcome], nth) => !agrees(outcome, nth))).toEqual([]);
});

it("the Python client lists the same files as the CLI, as code and as data", async () => {
  const path = (names: readonly string[]) =>
    fc.array(fc.constantFrom(...names), { minLength: 1, maxLength: 3 }).map((all) => all.join("/"));
  const rule = fc
    .tuple(
      fc.constantFrom("", "!", "!", "/", "!/"),
      path(["a", "b", "a", "*", "**", "*.py", "[ab]"]),
      fc.constantFrom("", "", "/"),
    )
    .map((parts) => parts.join(""));
  const rules = fc.array(rule, { maxLength: 3 }).map((lines) => lines.join("\n"));
  const places = [".gitignore", "a/.gitignore", ".gpumeshignore", "a/.gpumeshignore"];
  const folders = ["", "a/", "b/", "a/a/", "a/b/", "b/a/", "a/b/a/"];
  const samples = await fc.sample(fc.tuple(...places.map(() => rules)), { seed: 1, numRuns: 20 });
  const cases = samples.map((texts) => {
    const project = makeProject(folders.map((folder) => `${folder}x.py ${folder}y`).join(" "));
    for (const [nth, place] of places.entries()) writeFileSync(join(project, place), texts[nth] ?? "");
    return { project, texts };
  });
  const decide = `gpumesh._require_inputs = lambda *_: None
def decide(folder):
    folder = pathlib.Path(folder).resolve()
    inner = gpumesh._Listing(folder / "a", is_code=True)
    inner.walk(inner.root, gpumesh._find_rules(inner.root))
    listings = gpumesh._list_code(folder, {}), inner, gpumesh._list_data(folder / "a")
    return " | ".join(" ".join(name for name, path in one.entries if not path.is_dir()) for one in listings)
warnings.simplefilter("ignore")`;
  const list = (folder: string, options?: ListOptions): string =>
    filesOfFolder(folder, options)
      .files.flatMap(({ type, path: name }) => (type === "directory" ? [] : [name]))
      .join(" ");
  const asData = { isDataSet: true, isInProject: true };
  const found = decideInPython(
    decide,
    cases.map(({ project }) => [project]),
  );
  const differing = cases
    .map(({ project, texts }, nth) => ({
      texts,
      python: found[nth],
      cli: [list(project), list(join(project, "a")), list(join(project, "a"), asData)].join(" | "),
    }))
    .filter(({ python, cli }) => python !== cli);
  expect(differing).toEqual([]);
});

it("the Python client needs its venv for the same commands as the CLI", () => {
  const decide = `class Mesh:
    def call(self, method): return {"nodes": []}
sys.prefix = "/envs/train"
def decide(_, command):
    with warnings.catch_warnings(record=True) as said:
        try: gpumesh.Mesh._find_environment(Mesh(), {"command": command}, True)
        except gpumesh.GpumeshError: return "refuse"
    return "warn" if said else "ignore"`;
  expect(decideInPython(decide, ENVIRONMENT_USES)).toEqual(ENVIRONMENT_USES.map(([outcome]) => outcome));
});

it("the Python client needs a venv that has any other package, or sees those of its base", () => {
  const decide = `import subprocess, venv
def decide(folder, sees_base, names):
    venv.create(folder, system_site_packages=sees_base, symlinks=True)
    for name in names: (next(pathlib.Path(folder).glob("lib/*/site-packages")) / name).touch()
    ask = [folder + "/bin/python", "-Bc", "import gpumesh; print(gpumesh._has_only_this_client())"]
    return subprocess.check_output(ask, text=True).strip()`;
  const venvs = [
    [false, ["gpumesh"]],
    [false, ["gpumesh", "mylib.py"]],
    [true, ["gpumesh"]],
  ].map((row) => [makeProject("train.py"), ...row]);
  expect(decideInPython(decide, venvs)).toEqual(["True", "False", "False"]);
});
