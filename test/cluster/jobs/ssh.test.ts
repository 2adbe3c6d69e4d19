// Needs: root, python
import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { borrowMesh } from "../../harness/shared-mesh.ts";
import { whyNot } from "../../machine.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

const missing = ["/usr/sbin/sshd", "/usr/bin/rsync", "/usr/bin/tmux"].find((path) => !existsSync(path));
const obstacle = whyNot("root") ?? (missing && `no ${missing} (test/set-up.sh all installs it)`);
const mesh = await borrowMesh();
const dir = mkdtempSync(join(tmpdir(), "gm-ssh-"));

/** It lacks its last newline. The real sshd runs as a proxy command, with a home of its own. */
const CONFIG = `Host machine
  ProxyCommand unshare --mount sh -c 'mount -t tmpfs none /run && mkdir /run/sshd && mount --bind ${dir}/machine ~root && exec /usr/sbin/sshd -i -f ${dir}/sshd'
  IdentityFile ${dir}/key
Host *
  HostKeyAlgorithms ssh-ed25519
  UserKnownHostsFile ${dir}/known
  StrictHostKeyChecking yes`;
const SSHD = `HostKey ${dir}/key
AuthorizedKeysFile ${dir}/key.pub
StrictModes no
AcceptEnv LC_*
Subsystem sftp internal-sftp
`;
/** `serve` answers one connection in capitals once its input has ended. `ask` sends a megabyte. */
const SOCKETS = `import os, socket, sys
name = sys.argv[2]
s, address = (socket.socket(), ("127.0.0.1", int(name))) if name.isdigit() else (socket.socket(socket.AF_UNIX), name)
if sys.argv[1] == "serve":
    s.bind(address); s.listen(); s.settimeout(60)
    if not os.fork(): c = s.accept()[0]; c.sendall(c.makefile("rb").read().upper())
else:
    s.connect(address); s.sendall(b"a" * 10**6); s.shutdown(1); print(s.makefile("rb").read().count(b"A"))
`;

/** Runs the line in a new folder, and returns what it printed to both streams. */
async function type(host: string, line: string): Promise<string> {
  const tools = ["ssh", "scp", "sftp"].map((tool) => `${tool}() { command ${tool} -F ${dir}/config "$@"; }`);
  const script = `exec 2>&1 </dev/null\n${tools.join("\n")}\n${line}\n:`;
  const env = {
    PATH: "/usr/bin:/bin",
    HOME: dir,
    H: host,
    S: `python3 ${dir}/sockets.py`,
    RSYNC_RSH: `ssh -F ${dir}/config`,
  };
  const { stdout } = await promisify(execFile)("sh", ["-c", script], {
    cwd: mkdtempSync(join(dir, "at-")),
    env,
  });
  return stdout.replaceAll("\r", "").trim();
}

async function startJob(name: string): Promise<number> {
  const id = await mesh.submit({
    name,
    command: "exec sleep 600",
    slotsPerNode: 1,
    environmentVariables: { HOME: `${dir}/job` },
  });
  await mesh.inState(id, "running");
  return id;
}

beforeAll(async () => {
  if (obstacle) return;
  for (const [name, text] of Object.entries({ config: CONFIG, sshd: SSHD, "sockets.py": SOCKETS }))
    writeFileSync(join(dir, name), text);
  const setUp = `cd && mkdir machine job && ssh-keygen -qt ed25519 -N '' -f key && echo machine $(cat key.pub) >known &&
    ${process.execPath} ${cliProgram} --context ${mesh.contextDir} ssh-config >>config`;
  expect(await type("", setUp)).toBe("");
  await startJob("Dev");
});
beforeEach(({ skip }) => skip(Boolean(obstacle), obstacle));
afterAll(() => rmSync(dir, { recursive: true }));

const MASTER = "ssh -fNM -S $PWD/m $H >/dev/null 2>&1; trap 'ssh -q -S m -O exit $H' EXIT";

it.each([
  [
    "input and exit code",
    "echo in | ssh $H 'cat; echo err >&2; exit 7' 2>err; echo $?; cat err",
    /^in\n7\nerr$/,
  ],
  ["variables", "ssh -o 'SetEnv=LC_X=\"a $b\"' $H 'echo ${SHELL##*/} $USER $LC_X'", /^bash root a \$b$/],
  ["a terminal", "ssh -qtt $H tty", /\/dev\/pts\/\d+$/],
  ["scp", "echo 1 >f; scp f $H:~/a; scp -O f $H:~/b; scp f $H:c; ssh $H 'cat ~/a ~/b c'", /^1\n1\n1$/],
  [
    "scp over a shared connection",
    `${MASTER}; echo 2 >d; scp -o ControlPath=m d $H:~/; ssh -S m $H 'cat ~/d'`,
    /^2$/,
  ],
  ["sftp", "echo 3 >f; printf '@put f e\\n@rename e g\\n@get g\\n' | sftp -b - $H; cat g", /^3$/],
  ["rsync", "mkdir r; echo 4 >'r/a é'; rsync -a r $H:~/ && rsync -a $H:~/r/ back; cat back/*", /^4$/],
  ["-L to a socket", '$S serve far; ssh -L $PWD/near:$PWD/far $H "$S ask $PWD/near"', /^1000000$/],
  ["-R from a socket", '$S serve near; ssh -R $PWD/far:$PWD/near $H "$S ask $PWD/far"', /^1000000$/],
  [
    "-R from a port",
    `$S serve near; ${MASTER}; $S ask $(ssh -q -S m -O forward -R 0:$PWD/near $H)`,
    /^1000000$/,
  ],
  [
    "-R that cannot listen",
    "ssh -o ExitOnForwardFailure=yes -NR /no/such:/x $H; echo $?",
    /forwarding failed.*\n255$/,
  ],
  ["an unknown subsystem", "ssh -s $H none; echo $?", /subsystem request failed.*\n255$/],
])("as with sshd: %s", async (_, line, expected) => {
  for (const host of ["machine", "Dev.gpumesh"]) expect(await type(host, line), host).toMatch(expected);
});

it.each([
  ["the first folder", "ssh $H 'test . -ef ~'; echo $?", /^0$/, /^1$/],
  ["a long command", 'ssh $H "echo $(seq -s " " 9000) | wc -w"', /^9000$/, /at most 34 kB.*as a script/],
  ["a signal", "ssh $H 'kill $$'; echo $?", /^255$/, /143$/],
  ["-A", `ssh-agent ssh -F ${dir}/config -A $H ssh-add -l`, /no identities/, /-A does not work.*-R/],
])("as the manual says, unlike with sshd: %s", async (_, line, ofMachine, ofJob) => {
  expect(await type("machine", line)).toMatch(ofMachine);
  expect(await type("Dev.gpumesh", line)).toMatch(ofJob);
});

it("a tmux server and a shared connection belong to one job", async () => {
  const id = await startJob("second");
  await type("Dev.gpumesh", "ssh $H tmux new -d -s first sleep 600");
  expect(await type("second.gpumesh", "ssh -fNM -S ~/m $H >/dev/null 2>&1; ssh -S ~/m $H tmux ls")).toContain(
    "error connecting",
  );
  expect(existsSync(join(dir, "m"))).toBe(true);
  await mesh.client.cancel(id);
  await mesh.until(async () => !existsSync(join(dir, "m")), "the end of the shared connection");
  expect(await type("Dev.gpumesh", "ssh $H tmux ls")).toContain("first:");
});
