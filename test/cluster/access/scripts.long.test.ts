// Needs: python
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { makeInstalledLike } from "../../harness/installed-like.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const run = promisify(execFile);
const token = { name: "nightly", role: "contributor" };
let mesh: TestMesh;
let script: { readonly url: string; readonly token: string; readonly ca: string };

beforeAll(async () => {
  mesh = await TestMesh.start({
    daemons: 2,
    slots: 2,
    beforeStart: makeInstalledLike,
  });
  const made = await mesh.client.createApiToken(token.name, { role: token.role });
  script = { url: made.url, token: made.token, ca: join(mesh.contextDir, "ca.pem") };
  await run("curl", [
    "-fsS",
    "--cacert",
    script.ca,
    `${script.url}/gpumesh.py`,
    "-o",
    join(mesh.dir, "gpumesh.py"),
  ]);
});
afterAll(() => mesh?.stop());

/** Runs lines of Python that have `mesh`, on a machine that has only the one file of the client. */
async function python(...lines: readonly string[]): Promise<string> {
  const text = ["import gpumesh", "mesh = gpumesh.connect()", ...lines].join("\n");
  const env = {
    PATH: process.env["PATH"],
    PYTHONDONTWRITEBYTECODE: "1",
    GPUMESH_URL: script.url,
    GPUMESH_TOKEN: script.token,
    GPUMESH_CA_FILE: script.ca,
  };
  return (await run("python3", ["-c", text], { cwd: mesh.dir, env })).stdout;
}

it("a Python program submits a job, follows its output and fetches its result", async () => {
  const said = await python(
    "line = 'echo begun; sleep 1; printf weights > $AZ_BATCHAI_JOB_TEMP/model; echo é; printf last'",
    "job = mesh.submit({'name': 'py', 'slotsPerNode': 1, 'customToolkitSettings': {'commandLine': line}})",
    "print(list(mesh.logs(job)), mesh.wait(job)['state'])",
    "print([file['path'] for file in mesh.files(job) if file['size'] == 7])",
    "print(open(mesh.download(job, 'work/model')).read())",
  );
  expect(said).toBe("['begun', 'é', 'last'] succeeded\n['work/model']\nweights\n");
  const { jobs } = await mesh.client.jobs();
  expect(jobs[0]).toMatchObject({ name: "py", submittedBy: token.name });
  const { entries } = await mesh.client.audit({ user: token.name });
  expect(entries).toMatchObject([{ call: "SubmitJob", subject: `job ${jobs[0]?.id}`, refusal: "" }]);
});

it("the Python client leads to the attempt that has a file", async () => {
  const said = await python(
    "line = 'echo $GPUMESH_ATTEMPT; [ $GPUMESH_ATTEMPT = 2 ] || { printf best >$GPUMESH_JOB_TEMP/best; exit 1; }'",
    "job = mesh.run(line, None, slots_per_node=1, max_retries=1)",
    "mesh.wait(job)",
    "try: mesh.download(job, 'best')",
    "except gpumesh.GpumeshError as error: print(str(error).split(': ')[-1])",
    "print(open(mesh.download(job, 'best', attempt=1)).read(), list(mesh.logs(job, attempt=1)))",
  );
  expect(said).toBe("give attempt=1\nbest ['1']\n");
});

it("the Python client takes a secret from its environment, or says that the job gets the mesh's", async () => {
  await mesh.client.setSecret("TOK", "stored");
  const said = await python(
    "import os, warnings",
    "os.environ['TOK'], job = 'mine', {'secrets': {'TOK': None}, 'slotsPerNode': 1}",
    "warnings.showwarning = lambda message, *_: print(str(message).split(';')[0])",
    "print(mesh.wait(mesh.run('[ $TOK = mine ]', None, **job))['state'])",
    "mesh.submit({'command': 'true', **job})",
  );
  expect(said).toBe("succeeded\nthe job gets the mesh's secret TOK\n");
});

it("the Python client stores a personal secret, which the user's job gets", async () => {
  const { token: own } = await mesh.client.createApiToken("own", { role: "", personal: true });
  const said = await python(
    `mesh = gpumesh.connect(token='${own}')`,
    "mesh.set_secret('HUB', 'of the mesh')",
    "mesh.set_secret('HUB', 'mine', personal=True)",
    "kinds = lambda: [one['kind'] for one in mesh.secrets() if one['name'] == 'HUB']",
    "job = mesh.run('[ $HUB = mine ]', None, secrets={'HUB': None}, slotsPerNode=1)",
    "print(mesh.wait(job)['state'], kinds())",
    "mesh.set_secret('HUB', None, personal=True)",
    "print(kinds())",
  );
  expect(said).toBe("succeeded ['shared', 'personal']\n['shared']\n");
});

it("the Python client takes ordinary types, and crosses processes", async () => {
  const said = await python(
    "import datetime, fractions, multiprocessing, os, pathlib",
    "os.system('git init -q repo; cd repo; mkdir -p scratch/a; (echo scratch; echo .env) >.gitignore; cd scratch/a; touch f .env')",
    "pool = multiprocessing.get_context('fork').Pool(1)",
    "options = dict(time=datetime.timedelta(hours=1), env={'P': pathlib.Path('/p'), 'F': fractions.Fraction(1, 2)}, gpus=None)",
    "print(list(mesh.logs(pool.apply(mesh.run, [('ls', '-A', pathlib.Path('.')), 'repo/scratch/a'], options))))",
    "for call, word in ((mesh.job, 999), (mesh.submit, {})):",
    "    try: pool.apply(call, [word])",
    "    except gpumesh.GpumeshError as error: print(type(error).__name__, error.code)",
  );
  expect(said).toBe("['f']\nGpumeshError not_found\nJobRefused invalid_argument\n");
});

it.each(["w", "a"])("a download fails, if the file is opened with %s during a break", async (mode) => {
  const said = await python(
    "job = mesh.run('cd $GPUMESH_JOB_TEMP; printf AAAA >model; pwd -P; exec sleep 600', None, slots_per_node=1)",
    "folder, stream = next(mesh.logs(job)), mesh._stream",
    "def broken(method, **request):",
    "    yield from stream(method, **request)",
    "    if method == 'ReadJobFile':",
    "        mesh._stream = stream",
    `        with open(folder + '/model', '${mode}') as file: file.write('B' * 8)`,
    "        raise ConnectionError",
    "mesh._stream = broken",
    "try: print(open(mesh.download(job, 'model')).read())",
    "except gpumesh.GpumeshError as error: print(error.code)",
    "mesh.cancel(job, now=True)",
  );
  expect(said).toBe("aborted\n");
});

it("a Python program runs a sweep and finds its best trial", async () => {
  const said = await python(
    "job = {'slotsPerNode': 1, 'command': 'echo loss=$PARAM_X'}",
    "rules = {'metric': {'name': 'loss', 'goal': 'minimize'}, 'parameters': {'X': {'values': ['0.5', '1e-05']}}}",
    "sweep = mesh.wait_for_sweep(mesh.create_sweep({'name': 'search', 'job': job, **rules}))",
    "print(mesh.job(sweep['bestJobId'])['trial']['parameters'], len(sweep['ranking']))",
    "print(len(mesh.select('search*')), mesh.select('search*', purpose='wait') == [sweep['id']])",
    "held = mesh.submit({'name': 'later', 'command': 'true', 'hold': True})",
    "mesh.cancel('lat*')",
    "print(mesh.job(held)['state'])",
  );
  expect(said).toBe("{'X': '1e-05'} 2\n2 True\ncancelled\n");
});

it.each([
  ["GetJob", "json", `b'{"job_id": 99}'`, /^404 .*there is no job 99/],
  ["GetMesh", "proto", "b''", /^415 .*takes only JSON/],
  ["ReadLog", "connect+proto", "bytes(5)", /^415 /],
  [
    "ReadLog",
    "connect+json",
    "bytes([0, 0, 0, 0, 2]) + b'[]'",
    /^200 b'\\x02.*"error":\{"code":"invalid_argument"/,
  ],
  ["ReadLog", "connect+json", "b'[]'", /^400 /],
])(
  "%s in application/%s with %s is refused in a form that its caller reads",
  async (call, type, body, answer) => {
    const said = await python(
      "import http.client, ssl",
      `tls = ssl.create_default_context(cafile="${script.ca}")`,
      `port = http.client.HTTPSConnection("${new URL(script.url).host}", context=tls)`,
      `headers = {"Authorization": "Bearer ${script.token}", "Content-Type": "application/${type}"}`,
      `port.request("POST", "/gpumesh.v1.Api/${call}", ${body}, headers)`,
      "answer = port.getresponse(); print(answer.status, answer.read())",
    );
    expect(said).toMatch(answer);
  },
);

it("the output comes whole although the daemon that is called dies", async () => {
  const job = await mesh.submit({
    slotsPerNode: 1,
    customToolkitSettings: { commandLine: "for i in $(seq 12); do echo $i; sleep 0.5; done" },
  });
  const following = python(`print(*mesh.logs(${job}))`);
  await mesh.inState(job, "running");
  const called = mesh.daemons.find(({ address }) => script.url.includes(address.split(":", 1)[0] ?? ""));
  await called?.kill();
  await called?.start();
  expect((await following).trim()).toBe(Array.from({ length: 12 }, (_, index) => index + 1).join(" "));
});

it.each([
  ["mesh.submit({'nam': 'x'})", /^JobRefused invalid_argument nam: found/],
  ["mesh.wait(99)", /^GpumeshError not_found there is no job 99/],
  ["next(mesh.logs(99))", /^GpumeshError not_found there is no job 99/],
  ["mesh.call('DrainNodes')", /^GpumeshError permission_denied token nightly has the role contributor/],
  [
    "mesh.call('CreateApiToken')",
    /^GpumeshError unimplemented CreateApiToken: a token cannot make this call/,
  ],
  ["mesh.call('GetJob', id=1)", /^GpumeshError invalid_argument id: there is no such field; there are jobId/],
])("%s is refused with the reason", async (call, why) => {
  const said = await python(
    `try: ${call}`,
    "except gpumesh.GpumeshError as error: print(type(error).__name__, error.code, error)",
  );
  expect(said).toMatch(why);
});

it("as the CLI, Python takes secrets from its environment, reads ~, warns, and waits for a sweep's export", async () => {
  const said = await python(
    "import os, warnings",
    "os.environ.update(KEY='k', HOME=os.getcwd())",
    "mesh.cancel(mesh.submit('{command: ls, hold: true, secrets: [{name: KEY}]}'))",
    "os.mkdir('empty')",
    "mesh._dry_run = lambda _, **request: {'faults': []}",
    "mesh.call = lambda _, **request: {'faults': [], 'jobId': 1, 'warning': str(request['secrets'])}",
    "with warnings.catch_warnings(record=True) as seen:",
    "    mesh.run('ls', '~/empty', image='a', secrets={'KEY': None})",
    "print(*(one.message for one in seen if one.category is UserWarning))",
    "mesh.call = lambda _, **request: {'ended': True, 'export': {'stopped': True, 'failure': 'denied'}}",
    "try: mesh.wait_for_sweep(1)",
    "except gpumesh.GpumeshError as error: print(error)",
  );
  expect(said).toBe("{'KEY': 'k'}\ndenied\n");
});
