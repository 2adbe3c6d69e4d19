// Needs: python
// Covers: clients/python
import { execFile } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, assert, beforeAll, expect, it, onTestFinished } from "vitest";
import { portIdentity } from "../../../daemon/installer/port-identity.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { makeInstalledLike } from "../../harness/installed-like.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

/** Each daemon has its own HTTPS port, or none. */
const PORTS: Readonly<Record<string, number>> = { n1: 7481, n2: 7482 };

const run = promisify(execFile);
let mesh: TestMesh;
let login: { readonly url: string; readonly token: string };

beforeAll(async () => {
  mesh = await TestMesh.start({
    daemons: 3,
    slots: 1,
    beforeStart: (daemon) => {
      makeInstalledLike(daemon);
      daemon.configure({ httpPort: PORTS[daemon.name] });
    },
  });
  login = await mesh.client.createApiToken("nightly", { role: "contributor" });
});
afterAll(() => mesh?.stop());

async function python(...lines: readonly string[]): Promise<string> {
  const text = ["import gpumesh, os, time", "mesh = gpumesh.connect()", ...lines].join("\n");
  const env = {
    PATH: process.env["PATH"],
    PYTHONPATH: join(import.meta.dirname, "../../../clients/python"),
    PYTHONDONTWRITEBYTECODE: "1",
    GPUMESH_URL: login.url,
    GPUMESH_TOKEN: login.token,
    GPUMESH_CA_FILE: join(mesh.contextDir, "ca.pem"),
  };
  return (await run("python3", ["-c", text], { cwd: mesh.dir, env })).stdout;
}

it("threads that upload the same folder at once each get a job", async () => {
  const said = await python(
    "from concurrent.futures import ThreadPoolExecutor",
    "os.mkdir('project')",
    "jobs = set()",
    "for edit in range(3):",
    "    with open('project/train.py', 'w') as file: file.write(f'print({edit})')",
    "    jobs.update(ThreadPoolExecutor(8).map(lambda _: mesh.run('true', 'project', slots=1, hold=True), range(8)))",
    "print(len(jobs))",
  );
  expect(said).toBe("24\n");
});

it("a line comes whole from any pieces, and a progress bar's is not copied for each", async () => {
  const said = await python(
    "print(list(gpumesh._lines([b'a', b'\\xc3', b'\\xa9\\n\\nb\\nc', b'', b'\\r', b'd\\n', b'e'])))",
    // Copying the line for each piece would take 10 TB.
    "print([len(line) for line in gpumesh._lines([b'loss 0.12\\r' * 2] * 1_000_000)])",
  );
  expect(said).toBe("['aé', '', 'b', 'c\\rd', 'e']\n[20000000]\n");
});

it("a log and a file go on after a daemon has been silent for a minute", async () => {
  const said = await python(
    "job = mesh.run('echo loss=0.9 | tee $GPUMESH_JOB_TEMP/loss', None, slots=1)",
    "mesh.wait(job)",
    "stream, clock, silent = mesh._stream, time.monotonic, {'ReadLog', 'ReadJobFile'}",
    "def time_out_once(method, **request):",
    "    if method in silent:",
    "        silent.remove(method)",
    "        time.monotonic = lambda: clock() + 61 * (2 - len(silent))",
    "        raise ConnectionError('timed out')",
    "    return stream(method, **request)",
    "mesh._stream = time_out_once",
    "print(mesh.metrics(job, 'loss'), open(mesh.download(job, 'loss')).read())",
  );
  expect(said).toBe("[0.9] loss=0.9\n\n");
});

it("a folder comes whole, with the shards of all nodes and copies for its links", async () => {
  const script = [
    "cd $GPUMESH_JOB_TEMP; mkdir -p out/step-3/deep common own",
    "echo $GPUMESH_NODE_INDEX | tee own/rank >out/step-3/deep/shard-$GPUMESH_NODE_INDEX",
    "echo same >out/step-3/run; chmod +x out/step-3/run; echo words >common/vocab",
    "ln -s ../../common/vocab out/step-3/vocab; ln -s ../../common out/step-3/all; ln -s step-3 out/best",
    "mkdir loop; ln -s . loop/self",
  ].join("; ");
  const said = await python(
    "import pathlib",
    `job = mesh.run(${JSON.stringify(script)}, None, nodes=2, slots=1, every_node=True)`,
    "assert mesh.wait(job)['state'] == 'succeeded'",
    "os.mkdir('got'); os.chdir('got')",
    "best = pathlib.Path(mesh.download(job, 'out/best', 'model'))",
    "print(*sorted(f'{one}={one.read_text().strip()}' for one in best.rglob('*') if one.is_file()))",
    "print(os.access('model/run', os.X_OK), os.access('model/vocab', os.X_OK), mesh.download(job, 'common/'))",
    "for words in (['common'], ['out/best', 'model'], ['own'], ['loop']):",
    "    try: mesh.download(job, *words)",
    "    except (FileExistsError, gpumesh.GpumeshError) as error: print(str(error).split(': ')[-1])",
    "print(*sorted(os.listdir()), mesh.download(job, 'own', node=mesh.files(job)[0]['node']))",
  );
  expect(said.split("\n")).toEqual([
    "model/all/vocab=words model/deep/shard-0=0 model/deep/shard-1=1 model/run=same model/vocab=words",
    "True False common",
    "remove it, or give another `to`",
    "remove it, or give another `to`",
    "give node",
    "use gpumesh job files get",
    "common model own",
    "",
  ]);
});

it("a folder's whole path goes before a deeper file or link of its name", async () => {
  const said = await python(
    "entries = dict.fromkeys(['best/w', 'pre/step-1/w', 'model/w', 'model/tok/model', 'step-2/w'], '')",
    "entries.update({'pre/best': 'step-1', 'last': 'step-2', 'w': 'best/w'})",
    "files = [{'node': 'n1', 'path': 'code/' + path, 'link': link} for path, link in entries.items()]",
    "files += [{'node': 'n2', 'path': 'code/a/twice/w', 'link': ''}, {'node': 'n2', 'path': 'code/b/twice', 'link': '../best'}]",
    "print(*(gpumesh._find_folder(files, path) for path in ('best', 'model', 'last', 'pre/best/', 'tok', 'w', '/best')))",
    "try: gpumesh._find_folder(files, 'twice')",
    "except gpumesh.GpumeshError as error: print(error.code)",
  );
  expect(said).toBe(
    "code/best code/model code/step-2 code/pre/step-1 code/model/tok None None\ninvalid_argument\n",
  );
});

it("a job file brings its folder and its data, without the files that are ignored", async () => {
  const files = {
    "job.yaml": [
      "workdir: src",
      "slots: 1",
      "command: find -L . -type f | sort | xargs grep ''",
      "data: [{ name: images, path: ./images/, upload: true }, { name: tokens, path: tokens.bin, upload: true }]",
    ].join("\n"),
    "sweep.yaml":
      "name: s\nparameters: { n: { values: [1] } }\njob: { workdir: src, slots: 1, command: cat train.py }",
    ".gitignore": "images/\n*.log\n*.bin",
    ".gpumeshignore": "*.tmp",
    "src/train.py": "code",
    "src/old.log": "left out",
    "src/tokens.bin": "tokens",
    "src/images/cat.log": "cat",
    "src/images/dog.tmp": "left out",
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(mesh.dir, "whole", name)), { recursive: true });
    writeFileSync(join(mesh.dir, "whole", name), text);
  }
  const said = await python(
    "from pathlib import Path",
    "os.chdir('whole'); os.system('git init -q')",
    "gpumesh._DIGESTS_MAX = 1",
    "job, sweep = mesh.submit(Path('job.yaml')), mesh.create_sweep(Path('sweep.yaml'))",
    "print(*mesh.logs(job), mesh.wait(job)['state'], *mesh.logs(sweep + 1))",
  );
  expect(said).toBe("./images/cat.log:cat ./tokens.bin:tokens ./train.py:code succeeded code\n");
});

it("a job file with a fault or a missing folder is refused before anything is sent", async () => {
  const said = await python(
    "mesh._upload = None",
    "data = lambda path: {'data': [{'name': 'a', 'path': path, 'upload': True}]}",
    "for more in ({'workdir': '.', 'gpu': 1}, {'workdir': 'lacking'}, data('lacking'), data('../up'), data('/etc')):",
    "    try: mesh.submit({'command': 'true', 'slots': 1, **more})",
    "    except (gpumesh.JobRefused, FileNotFoundError) as error: print(str(error).split(':')[0])",
  );
  expect(said.split("\n")).toEqual(["gpu", "workdir lacking", "data", "data[0].path", "data[0].path", ""]);
});

it("after an edit, only the chunk around the edited file is sent", async () => {
  const said = await python(
    "os.mkdir('edited')",
    "for nth in range(400): open(f'edited/{nth:03}.py', 'wb').write(os.urandom(10_000))",
    "sizes, put = [], mesh._put",
    "mesh._put = lambda *messages: sizes.extend(len(one.get('data', '')) for one in messages) or put(*messages)",
    "for lines in (0, 0, 100):",
    "    with open('edited/000.py', 'a') as file: file.write('print(1)\\n' * lines)",
    "    mesh.submit('{workdir: edited, command: ls, slots: 1, hold: true}')",
    "    print(sum(sizes)); sizes.clear()",
  );
  const [first, unchanged, edited] = said.split("\n").map(Number);
  expect(first).toBeGreaterThan(4_000_000);
  expect(unchanged).toBe(0);
  expect(edited).toSatisfy((bytes: number) => bytes > 10_000 && bytes < 500_000);
});

it("the hub's token and mirror go only with a job that has data from the hub", async () => {
  const said = await python(
    "os.makedirs('hf'); open('hf/token', 'w').write('of-file\\n')",
    "os.environ.update(HF_HOME='hf', HF_ENDPOINT='http://127.0.0.1:1')",
    "call, queued = mesh.call, {'faults': [], 'jobId': 1}",
    "mesh.call = lambda method, **request: print(*request['secrets'].values()) or queued if method == 'SubmitJob' else call(method, **request)",
    "mesh.submit('{command: ls, data: [{name: m, from: hf://org/model}]}')",
    "mesh.submit('{command: echo hf://org/model, data: [{name: m, from: job://1/out}]}')",
    "os.environ['HF_TOKEN'] = 'of-variable'",
    "mesh.run('ls', None, data=[{'name': 'm', 'from': 'hf://org/model', 'path': 'model'}])",
  );
  expect(said).toBe("of-file http://127.0.0.1:1\n\nof-variable http://127.0.0.1:1\n");
});

it("each node lists its own HTTPS port, if it has one", async () => {
  const said = await python(
    "print(*(one.get('httpsUrl', ':none').split(':')[-1] for one in mesh.call('ListNodes')['nodes']))",
  );
  expect(said).toBe("7481 7482 none\n");
});

it("a program goes on through another daemon when its own dies for good, and a stranger there gets no token", async () => {
  await mesh.until(async () => (await mesh.client.status()).voters.length === 3, "three daemons vote");
  const { hostname, port } = new URL(login.url);
  const called = mesh.daemons.find(({ address }) => address.startsWith(`${hostname}:`));
  assert(called);
  const said = python(
    "import pickle",
    `job = mesh.run('echo done', None, slots=1, hold=True, exclude_nodes=['${called.name}'])`,
    "copy = pickle.loads(pickle.dumps(mesh))",
    "open('submitted', 'w').close()",
    "while not os.path.exists('killed'): time.sleep(0.05)",
    "mesh.call('ChangeJob', requestId='release-after-the-kill', jobId=job, action='release')",
    "print(mesh.wait(job)['state'], *copy.logs(job))",
  );
  await Promise.race([said, mesh.until(() => existsSync(join(mesh.dir, "submitted")), "it has submitted")]);
  await called.killNode();
  const { privateKeyPem, certificatePem } = await portIdentity(
    join(mesh.dir, "stranger"),
    hostname,
    Date.now(),
  );
  const seen = new Set<string>();
  const stranger = createServer({ key: privateKeyPem, cert: certificatePem }, (_, response) => {
    seen.add("request");
    response.end("{}");
  }).on("connection", () => seen.add("connection"));
  await once(stranger.listen(Number(port), hostname), "listening");
  onTestFinished(() => void stranger.close());
  writeFileSync(join(mesh.dir, "killed"), "");
  expect(await said).toBe("succeeded done\n");
  expect([...seen]).toEqual(["connection"]);
});

it("with a login, a program finds another daemon although its own was dead from the start", async () => {
  const command = `#!/bin/sh\nexec '${process.execPath}' '${cliProgram}' "$@"\n`;
  writeFileSync(join(mesh.dir, "gpumesh"), command, { mode: 0o755 });
  const said = await python(
    "del os.environ['GPUMESH_TOKEN'], os.environ['GPUMESH_CA_FILE']",
    `os.environ.update(GPUMESH_CONTEXT=${JSON.stringify(mesh.contextDir)}, GPUMESH_AGENT='off', HOME=os.getcwd())`,
    "os.environ['PATH'] = os.getcwd()",
    "print(len(gpumesh.connect().call('ListNodes')['nodes']))",
  );
  expect(said).toBe("3\n");
});
