// Needs: root, network namespaces, docker, python
import { execFile, execFileSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { cliProgram } from "../../package/programs.fixture.ts";
import { SYSTEM_PYTHON } from "../machine.ts";
import { IMAGE, NodeAndClient, USERS } from "./node-and-client.ts";

/** `stays`: on the node, after the job. `gone` is right only for scratch. */
type Fate = "result" | "stays" | "gone" | "fails";

interface Way {
  readonly user: "root" | "contributor" | "nobody";
  readonly folder: "empty" | "copy" | "in place";
  readonly environment: "none" | "setup" | "venv in project" | "venv in scratch";
  readonly image: boolean;
}

/** Folders of a working directory whose names the mesh also has for files of its own. */
const NAMES = ["runs", "logs", "usage", "tmp", "mounts", "rsh", "setup", "hostfile", "code", ".gm"];

/** The client has its own files in the folders $1 and $2, which the node has too. */
const ON_LAPTOP = `mount -t tmpfs none "$1"; mount -t tmpfs none "$2"
mkdir -p "$3"; cd "$3"; echo venv >.gpumeshignore; echo mine >config
if [ -n "$4" ]; then ${SYSTEM_PYTHON} -m venv --without-pip "$4"; . "$4/bin/activate"; fi
shift 4; exec "$@"`;

function listWays(canMount: boolean): Way[] {
  const ways: Way[] = [];
  for (const user of ["root", "contributor", "nobody"] as const)
    for (const folder of ["empty", "copy", "in place"] as const)
      for (const environment of ["none", "setup", "venv in project", "venv in scratch"] as const)
        for (const image of [false, true]) {
          const hasVenv = environment.startsWith("venv");
          // gpumesh refuses the others. Homes matter to `nobody`, who has none.
          const isOffered = image ? canMount && !hasVenv : canMount || !hasVenv || user === "root";
          // test/hosts/stories compares these with a shared disk.
          const isInStories = canMount && user === "root" && folder !== "empty" && !hasVenv;
          if (isOffered && !isInStories && (user !== "nobody" || environment === "none"))
            ways.push({ user, folder, environment, image });
        }
  return ways;
}

describe.each([true, false])("the fate of a write; the node can mount: %s", (canMount) => {
  let place: NodeAndClient;
  let top: string;
  let count = 0;

  beforeAll(async () => {
    place = await NodeAndClient.start(canMount);
    await place.buildImage("1");
    top = mkdtempSync("/var/tmp/gm-writes-");
    execFileSync("sh", ["-ec", "chmod 755 .; mkdir -m 777 home nfs; mkdir -m 1777 scratch"], { cwd: top });
  });
  afterAll(async () => {
    await place.stop();
    rmSync(top, { recursive: true });
    for (const folder of ["/tmp", "/root", "/dev/shm"])
      for (const name of readdirSync(folder).filter((one) => one.startsWith(basename(top))))
        rmSync(join(folder, name), { recursive: true });
  });

  async function submit(way: Way, project: string, venv: string, words: string[]): Promise<number> {
    const home = join(place.mesh.dir, way.user === "contributor" ? "contributor" : "root");
    const context = way.user === "contributor" ? join(home, "context") : place.mesh.contextDir;
    const options = [
      ...(way.user === "nobody" ? ["--set", "runAs=nobody"] : []),
      ...(way.image ? ["--image", IMAGE] : []),
      ...(venv === "" ? [] : ["--upload-env"]),
    ];
    const laptop = ["--mount", "sh", "-ec", ON_LAPTOP, "sh", `${top}/home`, `${top}/scratch`, project, venv];
    const run = [process.execPath, cliProgram, "run", "-d", "--slots", "1", ...options, ...words];
    const env = { ...process.env, HOME: home, GPUMESH_CONTEXT: context };
    const id = Number((await promisify(execFile)("unshare", [...laptop, ...run], { env })).stdout);
    await place.mesh.succeeded(id);
    return id;
  }

  it.each(listWays(canMount))("$user, $folder, $environment, image: $image", async (way) => {
    const own = `${basename(top)}-${++count}`;
    const [project, nfs] = [`${top}/home/${own}/project`, `${top}/nfs/${own}`];
    const venvs: Partial<Record<Way["environment"], string>> = {
      "venv in project": `${project}/venv`,
      "venv in scratch": `${top}/scratch/${own}/venv`,
    };
    const venv = venvs[way.environment] ?? "";
    mkdirSync(nfs);
    chmodSync(nfs, 0o777);

    const onNode: Fate[] = way.image ? ["stays", "gone", "fails"] : ["stays"];
    const inFolder: Fate[] = way.folder === "in place" ? onNode : ["result"];
    const besideFolder: Fate[] = way.folder === "empty" ? ["result"] : ["stays"];
    const isProjectInvented = canMount && way.environment === "venv in project";
    const places: Record<string, readonly Fate[]> = {
      ...Object.fromEntries(NAMES.map((name) => [`./${name}`, inFolder])),
      "./work": inFolder,
      $GPUMESH_JOB_TEMP: ["result"],
      $GPUMESH_STDOUTERR_DIR: ["result"],
      $GPUMESH_SHARED_JOB_TEMP: besideFolder,
      $GPUMESH_ATTEMPT_DIR: besideFolder,
      [`$HOME/${own}`]: way.image ? [...onNode, "result"] : way.user === "nobody" ? besideFolder : onNode,
      $TMPDIR: ["gone"],
      [`/dev/shm/${own}`]: ["stays", "gone"],
      [`/tmp/${own}`]: onNode,
      [`${top}/scratch/${own}-out`]: onNode,
      [`${top}/home/${own}/.cache`]: onNode,
      [`${project}/runs`]: isProjectInvented ? ["fails"] : onNode,
      ...(way.environment === "setup" && { $GPUMESH_SETUP_DIR: ["gone", "stays"] }),
      ...(venv !== "" && { [venv]: [canMount ? "fails" : "gone"] }),
    };
    const folders = Object.keys(places);
    const lines = folders.map(
      (folder, nth) =>
        `mkdir -p "${folder}" && echo x >"${folder}/file-${nth}" && (cd "${folder}" && pwd -P) || echo fails`,
    );
    const id = await submit(way, project, venv, [
      ...{
        empty: ["--no-upload"],
        copy: ["--upload"],
        "in place": ["--set", `workingDirectory=${way.image ? "/workspace" : nfs}`],
      }[way.folder],
      ...(way.environment === "setup" ? ["--setup", "true"] : []),
      "--",
      lines.join("\n"),
    ]);

    const resolved = (await place.mesh.log(id)).trimEnd().split("\n");
    const results = (await place.mesh.client.jobFiles(id)).files.map(({ path }) => path);
    const attemptDir = join(place.mesh.daemon("n1").folder, "jobs", `${id}.1`);
    const findFate = (nth: number): Fate => {
      const onDisk = String(resolved[nth]).replace(new RegExp(`^/run/gm-[^/]+/${id}`), attemptDir);
      if (results.some((path) => path.endsWith(`/file-${nth}`))) return "result";
      return onDisk === "fails" ? "fails" : existsSync(`${onDisk}/file-${nth}`) ? "stays" : "gone";
    };
    // A job's scratch folder is removed after its end is reported.
    await expect
      .poll(
        () =>
          folders.flatMap((one, nth) =>
            places[one]?.includes(findFate(nth)) ? [] : `${one}: ${findFate(nth)}`,
          ),
        { timeout: 20_000 },
      )
      .toEqual([]);

    if (way.folder !== "in place" && way.environment === "none" && !way.image) {
      const words = [
        "--upload",
        "--inputs-from",
        String(id),
        "--",
        `cat ${NAMES.map((name) => `${name}/file-*`).join(" ")}`,
      ];
      const next = await submit({ ...way, image: false }, project, "", words);
      expect(await place.mesh.log(next)).toBe("x\n".repeat(NAMES.length));
    }
    if (way.environment === "venv in project")
      expect(await place.mesh.log(await submit(way, project, "", ["--", "cat config"]))).toBe("mine\n");
  });

  const PLAIN: Way = { user: "nobody", folder: "empty", environment: "none", image: false };
  const type = (...words: string[]): Promise<string> => place.type("root", place.mesh.dir, ...words);

  it("downloads ./logs of a job without code beside the mesh's logs", async () => {
    const id = await submit(PLAIN, `${top}/home/a`, "", ["--no-upload", "--", "touch model logs/last.ckpt"]);
    await type("job", "files", "get", String(id));
    expect(readdirSync(join(place.mesh.dir, `job-${id}`), { recursive: true })).toEqual(
      expect.arrayContaining(["model", "logs/last.ckpt", "logs/stdout.txt"]),
    );
  });

  it("keeps one folder of a job without code under all its names", async () => {
    const line = `mkdir out $GPUMESH_ATTEMPT_DIR/out; mkdir -p $GPUMESH_ATTEMPT_DIR/shared
      touch out/a $GPUMESH_ATTEMPT_DIR/out/b $GPUMESH_ATTEMPT_DIR/tmp/c $GPUMESH_ATTEMPT_DIR/shared/d $GPUMESH_JOB_TEMP/e
      cp work/e f; rm -r work; mkdir work; cp f work/e; mv f work/f`;
    const { files } = await place.mesh.client.jobFiles(
      await submit(PLAIN, `${top}/home/a`, "", ["--no-upload", "--", line]),
    );
    expect(
      files
        .map(({ path }) => path)
        .filter((path) => !/^(?:logs|usage)/.test(path))
        .toSorted(),
    ).toEqual(["code/out/a", "code/out/b", "code/shared/d", "code/tmp/c", "work/e", "work/f"]);
  });

  it("names a folder that cannot be read, in a download and in inputs", async () => {
    const line = "mkdir locked; echo x >locked/model; chmod 0 locked";
    const id = String(await submit(PLAIN, `${top}/home/b`, "", ["--no-upload", "--", line]));
    const named = /code\/locked.*cannot read this folder/;
    await expect(type("job", "files", "get", id)).rejects.toThrow(named);
    const next = submit(PLAIN, `${top}/home/b`, "", ["--upload", "--inputs-from", id, "--", "true"]);
    await expect(next).rejects.toThrow(named);
  });

  it.each(USERS)("lets a job of %s walk a data folder, which is no result", async (user) => {
    const project = mkdtempSync(join(top, "data-"));
    execFileSync("sh", ["-ec", "mkdir -p sets/images/none; echo meow >sets/images/cat"], { cwd: project });
    const line = "find . -type f -name cat | xargs cat >seen; cat sets/images/../../seen";
    const id = Number(
      await place.type(user, project, "run", "-d", "--data", "sets/images", "--upload", line),
    );
    await place.mesh.succeeded(id);
    expect(await place.mesh.log(id)).toBe("meow\n");
    const code = join(place.mesh.daemon("n1").folder, "jobs", `${id}.1/code`);
    await expect.poll(() => readdirSync(code), { timeout: 20_000 }).toEqual(["seen"]);
    const { files } = await place.mesh.client.jobFiles(id);
    expect(files.map(({ path }) => path).filter((path) => path.startsWith("code/"))).toEqual(["code/seen"]);
  });

  it("lets a job rename a folder of its setup, in an overlay that its end need not sync", async () => {
    const rename = `${SYSTEM_PYTHON} -c 'import os; os.rename("old", "new")'`;
    const line = `cd $GPUMESH_SETUP_DIR && ${rename} && ls new; grep -cm1 '^gpumesh-setup.*volatile' /proc/mounts || :`;
    const setup = "mkdir $GPUMESH_SETUP_DIR/old; touch $GPUMESH_SETUP_DIR/old/file";
    const id = await submit(PLAIN, `${top}/home/c`, "", ["--upload", "--setup", setup, "--", line]);
    expect(await place.mesh.log(id)).toMatch(canMount ? /file\n1\n$/ : /file\n0\n$/);
  });
});
