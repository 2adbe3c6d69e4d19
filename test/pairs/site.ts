import { execFileSync } from "node:child_process";
import { chmodSync, cpSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { SerialQueue } from "../../runtime/serial-queue.ts";
import { quoteWord } from "../../launch/shell.ts";
import { DATA_DISK } from "../chaos/host.ts";
import { baseImage, FILES, writeSystemLayer } from "../chaos/image.ts";
import { openMpiFiles } from "../hosts/open-mpi-files.ts";
import { joinLineIn, makeArchive } from "../install/archive.ts";
import { CleanMachines, type CleanMachine } from "../install/clean-machines.ts";
import { Cloud, providerPrograms } from "../install/cloud.ts";
import { BUCKETS_PREFIX, repositoryRoot } from "../machine.ts";
import { installRelease, type Release } from "../release/release.ts";

export const USERS = ["operator", "contributor"] as const;
export type User = (typeof USERS)[number];

export const POOL_SIZE = 3;
/** Nothing under 1 MB is prefetched. */
export const BALLAST_BYTES = 1_100_000;
export const IMAGE = "train";
export const SALT = "pepper";
/** The laptop, which is the first host, has MinIO. */
export const BUCKET_ACCESS = { endpoint: "http://10.77.0.1:9000", user: "lab", secret: "BUCKET_KEY" };
/** All machines and containers have this folder, whatever happens to their disks. */
export const CONTROL = "/srv/control";
export const WAIT_SECONDS_MAX = 180;

const BUCKET_KEY = "lab-password";
const POOL_FILE = {
  mounts: [CONTROL],
  setupTask: {
    commandLine: `docker image inspect ${IMAGE} || { docker load -i ${CONTROL}/image.tar && sync -f /var/lib/docker; }`,
  },
};
const SYSTEM_FILES = {
  ...Object.fromEntries(Object.entries(FILES).filter(([path]) => !path.endsWith("chaos.conf"))),
  "etc/docker/daemon.json": JSON.stringify({ bridge: "none", iptables: false, "ip-forward": false }),
};

/**
 * A mesh that is installed from the archive: a head that runs no job, the pool `default` of permanent nodes,
 * and the autoscaled pool `rented`. Its users work on a laptop.
 */
export class Site {
  readonly head: CleanMachine;
  /** Those of the pool `default`. */
  readonly workers: readonly CleanMachine[];
  /** Machines without gpumesh. */
  readonly spares: readonly CleanMachine[];
  readonly cloud: Cloud;
  /** The path of `CONTROL` for the test. */
  readonly control: string;
  readonly #laptop: CleanMachine;
  readonly #all: CleanMachines;
  readonly #work: string;
  readonly #submits = new SerialQueue();

  /** Installs this checkout, or a release. Leaves nothing behind if it rejects. */
  static async start(release: Release | undefined, spares: number): Promise<Site> {
    const work = mkdtempSync("/var/tmp/gm-pairs-");
    let site: Site | undefined;
    try {
      site = new Site(await boot(work, release, spares), work);
      await site.#install(release ?? "new");
      return site;
    } catch (error) {
      await site?.remove();
      rmSync(work, { recursive: true, force: true });
      throw error;
    }
  }

  private constructor(all: CleanMachines, work: string) {
    const [laptop, head, ...others] = all.machines as [CleanMachine, CleanMachine, ...CleanMachine[]];
    this.head = head;
    this.cloud = new Cloud(others.slice(POOL_SIZE, 2 * POOL_SIZE), `${CONTROL}/first-boot.log`, console.log);
    this.control = join(work, "control");
    this.#laptop = laptop;
    this.workers = others.slice(0, POOL_SIZE);
    this.spares = others.slice(2 * POOL_SIZE);
    this.#all = all;
    this.#work = work;
  }

  get nodes(): readonly CleanMachine[] {
    return [this.head, ...this.workers, ...this.cloud.rented.values()];
  }

  /** Runs a script in the user's project on the laptop. */
  shell(user: User, script: string): Promise<string> {
    return this.#laptop.does(`cd project
      export PATH=~/gpumesh/bin:$PATH GPUMESH_CONTEXT=~/${user} SALT=${SALT}
      export AWS_ACCESS_KEY_ID=${BUCKET_ACCESS.user} AWS_SECRET_ACCESS_KEY=${BUCKET_KEY} AWS_ENDPOINT_URL=${BUCKET_ACCESS.endpoint}
      timeout ${WAIT_SECONDS_MAX} bash -ec ${quoteWord(script)}`);
  }

  /** The pool has the defaults during this submit alone. */
  withDefaults<T>(pool: string, defaults: object, submit: () => Promise<T>): Promise<T> {
    return this.#submits.run(async () => {
      if (Object.keys(defaults).length === 0) return submit();
      await this.setPool(pool, { defaults });
      try {
        return await submit();
      } finally {
        await this.setPool(pool);
      }
    });
  }

  /** The operator's token has the role of a contributor. */
  async createToken(): Promise<void> {
    await this.shell("operator", "gpumesh -o json api-token create script --role contributor >~/token.json");
  }

  async upgrade(): Promise<void> {
    await this.head.does("sudo sh /srv/new/install.sh upgrade && gpumesh mesh upgrade");
    await this.#installClients("new");
  }

  async remove(): Promise<void> {
    await this.cloud.close();
    await this.#all.remove();
    rmSync(this.#work, { recursive: true });
  }

  async #install(version: string): Promise<void> {
    await this.cloud.open({ path: join(this.control, "cloud") });
    await Promise.all([this.#installMesh(version), this.#equipLaptop()]);
    await this.setPool("default");
    await this.setPool("rented");
    await this.#installClients(version);
    for (const user of USERS) {
      const invitation = await this.head.does(`gpumesh user create the-${user} --role ${user}`);
      await this.shell(user, `${/gpumesh login \S+/.exec(invitation)?.[0]}`);
      await this.shell(user, "gpumesh run --name make --gpus 0 --upload -- 'printf made >made'");
    }
    await this.shell("operator", "gpumesh data put set ~/set");
    await this.createToken();
  }

  async #installMesh(version: string): Promise<void> {
    const line = joinLineIn(await this.head.does(`sudo sh /srv/${version}/install.sh init --pool head`));
    await this.head.does(`set -e
      gpumesh mesh set --voters-max 3 --own-jobs-only on
      printf ${BUCKET_KEY} | gpumesh secret set ${BUCKET_ACCESS.secret}
      gpumesh provider set cloud /srv/provider
      gpumesh pool create rented --provider cloud --size any --cpus 2 --memory 1GiB --dedicated 0-${POOL_SIZE}`);
    await Promise.all(this.workers.map((worker) => worker.does(line)));
  }

  /** Gives each kind of input a file named `a`. */
  async #equipLaptop(): Promise<void> {
    const { user, endpoint } = BUCKET_ACCESS;
    await this.#laptop.does(`set -e
      sudo systemd-run -E MINIO_ROOT_USER=${user} -E MINIO_ROOT_PASSWORD=${BUCKET_KEY} -E MINIO_UPDATE=off -E HOME=/root ${BUCKETS_PREFIX}/bin/minio server /srv/s3
      cp -r /srv/project . && printf code >project/a
      mkdir project/images && printf folder >project/images/a && echo images/ >project/.gpumeshignore
      mkdir set && printf set >set/a
      python3 -m venv --without-pip venv && printf venv >venv/a
      printf image >a && sudo tar -rf ${CONTROL}/image.tar ./a
      sudo docker import -c 'ENV IMAGE_FILE=/a' ${CONTROL}/image.tar ${IMAGE}
      sudo docker save -o ${CONTROL}/image.tar ${IMAGE}
      rclone config create s3 s3 provider=Minio access_key_id=${user} secret_access_key=${BUCKET_KEY} endpoint=${endpoint}
      until rclone mkdir s3:models; do sleep 1; done
      printf volume | rclone rcat s3:volume/a`);
  }

  async #installClients(version: string): Promise<void> {
    await this.#laptop.does(
      `ln -sfn /srv/${version} gpumesh && curl -fsSk -o project/gpumesh.py https://${this.head.address}:7481/gpumesh.py`,
    );
  }

  setPool(pool: string, more = {}): Promise<string> {
    const file = JSON.stringify({ ...POOL_FILE, ...more });
    return this.head.does(`echo ${quoteWord(file)} | gpumesh pool set ${pool} -f -`);
  }
}

/** The machines have the archives in /srv/new and /srv/RELEASE. */
async function boot(work: string, release: Release | undefined, spares: number): Promise<CleanMachines> {
  const layer = writeSystemLayer(work, SYSTEM_FILES);
  const srv = join(layer, "srv");
  cpSync(join(import.meta.dirname, "project"), join(srv, "project"), { recursive: true });
  mkdirSync(join(srv, "provider"));
  for (const [name, text] of Object.entries(providerPrograms(`--unix-socket ${CONTROL}/cloud localhost`)))
    writeFileSync(join(srv, "provider", name), text, { mode: 0o755 });

  renameSync(makeArchive(repositoryRoot, work), join(srv, "new"));
  if (release !== undefined) {
    installRelease(join(work, release), release);
    renameSync(makeArchive(join(work, release), work), join(srv, release));
  }
  execFileSync("chmod", ["-R", "a+rX", srv]);

  const control = join(work, "control");
  cpSync(await openMpiFiles(), join(control, "image.tar"));
  chmodSync(control, 0o777);
  return CleanMachines.boot(
    2 + 2 * POOL_SIZE + spares,
    "systemd",
    [`${control}:${CONTROL}`, BUCKETS_PREFIX],
    {
      layers: [layer, await baseImage()],
      // Neither Docker's default driver nor the data sets of 0.4.0 work on this overlay.
      extraDisks: ["/var/lib/docker", DATA_DISK],
    },
  );
}
