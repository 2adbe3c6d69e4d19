// Needs: root, storage servers, debootstrap, qemu
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Installed } from "./installed.ts";
import { password } from "../../daemon/volumes/testing/storage-servers.fixture.ts";

const ganesha = `NFS_CORE_PARAM { Protocols = 4; Enable_UDP = None; Enable_NLM = false; Enable_RQUOTA = false; }
NFS_KRB5 { Active_krb5 = false; }
NFSv4 { Graceless = true; Lease_Lifetime = 5; }
EXPORT { Export_Id = 1; Path = /srv/nfs; Pseudo = /data; Access_Type = RW; Squash = No_Root_Squash; SecType = sys; FSAL { Name = VFS; } }`;

const samba = `[global]
disable spoolss = yes
load printers = no
[share]
path = /srv/smb
read only = no`;

const servers = [
  {
    name: "nfs-ganesha",
    fileSystem: "nfs4",
    folder: "/srv/nfs",
    program: "ganesha.nfsd",
    start: "ganesha.nfsd -f /etc/ganesha.conf -L /tmp/ganesha.log -p /tmp/ganesha.pid",
    volume: { url: "nfs://127.0.0.1/data" },
    wrong: { url: "nfs://127.0.0.1/nothing" },
    refusal: /No such file or directory/,
  },
  {
    name: "samba",
    fileSystem: "cifs",
    folder: "/srv/smb",
    program: "smbd",
    start: "smbd -D",
    volume: { url: "smb://root@127.0.0.1/share", password },
    wrong: { url: "smb://root@127.0.0.1/share", password: "wrong" },
    refusal: /Permission denied/,
  },
];

let machine: Installed;

beforeAll(async () => {
  machine = await Installed.boot();
  await machine.vm.sh(`set -e
    mkdir /srv/nfs /srv/smb
    echo '${ganesha}' >/etc/ganesha.conf
    echo '${samba}' >/etc/samba/smb.conf
    printf '%s\\n' ${password} ${password} | smbpasswd -s -a root`);
});
afterAll(() => machine?.vm.close());

describe.each(servers)("a volume of $name, which the kernel mounts", (server) => {
  const { folder, program, volume } = server;
  const sh = (script: string): Promise<string> => machine.vm.sh(script);
  const start = (): Promise<string> => sh(`${server.start} >/dev/null 2>&1`);
  const kill = (): Promise<string> =>
    sh(`pkill -KILL -x ${program}; while pgrep -x ${program} >/dev/null; do sleep 0.1; done`);
  const submit = (commandLine: string, a: object = volume): Promise<string> =>
    machine.submit({
      volumes: { a },
      customToolkitSettings: { commandLine: `cd "$GPUMESH_JOB_MOUNT_ROOT/a" && ${commandLine}` },
    });
  /** A job that has its volume, and writes the file once `meanwhile` has begun. */
  const writing = async (file: string, meanwhile: string): Promise<string> => {
    const wait = `touch /tmp/${file}.ready; until [ -e /tmp/${file}.go ]; do sleep 0.1; done`;
    const id = await submit(`${wait}; until echo written >${file}; do sleep 1; done`);
    await sh(`until [ -e /tmp/${file}.ready ]; do sleep 0.1; done; ${meanwhile}; touch /tmp/${file}.go`);
    return id;
  };

  it("is waited for while its server is down, then read and written", async () => {
    await sh(`echo from the server >${folder}/data`);
    const id = await submit("cat data && findmnt -fno FSTYPE . && head -c 3000000 /dev/zero >result");
    await sh(`until gpumesh job show ${id} | grep -q 'waits for storage'; do sleep 0.5; done`);
    await start();
    expect(await sh(`gpumesh job wait ${id} >/dev/null 2>&1 && gpumesh job logs ${id}`)).toBe(
      `from the server\n${server.fileSystem}`,
    );
    expect(await sh(`wc -c <${folder}/result`)).toBe("3000000");
    await sh(`while grep -q ' ${server.fileSystem} ' /proc/mounts; do sleep 0.2; done`);
  });

  it("is refused in the server's words if its name or password is wrong", async () => {
    const id = await submit("true", server.wrong);
    const { output } = await machine.vm.run(`gpumesh job wait ${id}; gpumesh job show ${id}`);
    expect(output).toContain("volume a cannot be mounted");
    expect(output).toMatch(server.refusal);
  });

  it("holds up no other job while its server is frozen", async () => {
    const id = await writing(`frozen-${program}`, `pkill -STOP -x ${program}`);
    expect(await sh("gpumesh run --no-upload --slots 1 -- echo other 2>/dev/null")).toBe("other");
    expect(await sh(`gpumesh job show ${id}`)).toContain("running");
    await sh(`pkill -CONT -x ${program}; gpumesh job wait ${id}`);
    expect(await sh(`cat ${folder}/frozen-${program}`)).toBe("written");
  });

  it("takes what a job writes when its killed server is back", async () => {
    const id = await writing(`killed-${program}`, `pkill -KILL -x ${program}`);
    await kill();
    await start();
    await sh(`gpumesh job wait ${id}`);
    expect(await sh(`cat ${folder}/killed-${program}`)).toBe("written");
  });
});
