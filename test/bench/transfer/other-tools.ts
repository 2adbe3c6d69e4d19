import { execFile } from "node:child_process";
import { mkdtempDisposableSync } from "node:fs";
import { promisify } from "node:util";

/** With the account's own HOME, the time of its .bashrc would count for rsync. */
const SSHD = {
  setUp: `mkdir -p /run/sshd; ssh-keygen -q -t ed25519 -N "" -f key
      /usr/sbin/sshd -d -f /dev/null -h $PWD/key -o ListenAddress=$HOST:7022 -o AuthorizedKeysFile=$PWD/key.pub -o StrictModes=no -o SetEnv=HOME=$PWD 2>log &`,
  ready: "Server listening",
};
const RSYNC = `rsync -a -e "ssh -q -F /dev/null -p 7022 -i key -c aes128-gcm@openssh.com -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null" "$FROM/" $HOST:$PWD/to`;

/** Each copies $FROM into `to` over an encrypted connection, and syncs it. Its server is a child of the same shell, so that its CPU time counts. */
const TOOLS = {
  "rsync over ssh": { ...SSHD, copy: `${RSYNC}; sync -f to` },
  "rsync --fsync over ssh": { ...SSHD, copy: `${RSYNC} --fsync` },
  "rclone, WebDAV over TLS": {
    setUp: `openssl req -x509 -newkey ed25519 -nodes -subj /CN=bench -keyout key -out cert
      rclone serve webdav to --addr $HOST:7022 --cert cert --key key 2>log &`,
    ready: "started on",
    copy: `rclone copy --no-check-certificate --webdav-url https://$HOST:7022 "$FROM" :webdav:; kill $!; sync -f to`,
  },
};

type Tool = keyof typeof TOOLS;

export async function measureOtherTools(folder: string) {
  const costs = [];
  for (const tool of Object.keys(TOOLS) as Tool[]) costs.push(await measureTool(tool, folder));
  return costs;
}

/** The time until the copy is synced, and the CPU time of both ends. Needs root, rsync, openssh-server and rclone. */
export async function measureTool(tool: Tool, folder: string) {
  const { setUp, ready, copy } = TOOLS[tool];
  using work = mkdtempDisposableSync(`${folder}-`);
  const script = `ip link set lo up; mkdir to; ${setUp}
      until grep -q '${ready}' log; do kill -0 $!; sleep 0.1; done
      TIMEFORMAT='%R %U %S'; time { ${copy}; wait; }; diff -r "$FROM" to`;
  const env = { PATH: process.env["PATH"], HOME: work.path, FROM: folder, HOST: "127.0.0.1" };
  const { stderr } = await promisify(execFile)("unshare", ["--net", "bash", "-ec", script], {
    cwd: work.path,
    env,
  });
  const [real = NaN, user = NaN, system = NaN] = stderr.trim().split(/\s/).slice(-3).map(Number);
  return { transfer: tool, ms: 1_000 * real, allCpuMs: 1_000 * (user + system) };
}
