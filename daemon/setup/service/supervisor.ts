import { spawn } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { writeDisposable, writeDurably } from "../../../runtime/node-files.ts";
import { readIfThere } from "../../../runtime/read-if-there.ts";
import { shellWord } from "../../../model/text/shell-word.ts";
import { DataFolder, SetupError } from "../data-folder.ts";
import { daemonOf } from "../lock.ts";
import { END_OF_LOG_LINES, type Service, type ServiceSettings, type ServiceState } from "./service.ts";

const SCRIPT = fileURLToPath(new URL("supervise.sh", import.meta.url));
/** The search path that systemd gives to its services. */
const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
/** The programs of cron in Debian and in others. Both start at boot what is marked with @reboot. */
const CRON = ["/usr/sbin/cron", "/usr/sbin/crond"];
const CRON_FILE = "/etc/cron.d/gpumesh";
const START_MS_MAX = 10_000;
/** A leader hands over first, and a slow disk may hold the daemon up. After this time it is killed. */
const STOP_MS_MAX = 30_000;
const LOOK_INTERVAL_MS = 20;

/** The service of a machine without systemd: a shell script that starts the daemon again whenever it has ended. */
export class Supervisor implements Service {
  readonly kind = "supervisor";
  readonly #folder: string;
  readonly #settings: ServiceSettings;

  /** @param folder for the pid of the script; it exists while the service is installed */
  constructor(folder: string, settings: ServiceSettings) {
    this.#folder = folder;
    this.#settings = settings;
  }

  get logCommand(): string {
    return `tail ${shellWord(this.#log)}`;
  }

  get atBoot(): string | null {
    return existsSync(CRON_FILE)
      ? null
      : "This machine has neither systemd nor cron, so after a reboot run: gpumeshd service start";
  }

  endOfLog(): Promise<string> {
    try {
      const lines = readFileSync(this.#log, "utf8").trimEnd().split("\n");
      return Promise.resolve(lines.slice(-END_OF_LOG_LINES).join("\n"));
    } catch (error) {
      return Promise.resolve(String(error));
    }
  }

  async install(): Promise<void> {
    mkdirSync(this.#folder, { recursive: true });
    if (CRON.some((path) => existsSync(path)))
      await writeDurably(CRON_FILE, `@reboot root ${this.#settings.program} service start\n`, 0o644);
  }

  async start(): Promise<void> {
    if (this.#running() !== null) return;
    const { program, data, compileCache } = this.#settings;
    // An empty script would start nothing, and succeed.
    if (!readIfThere(SCRIPT))
      throw new SetupError(
        `${SCRIPT} is empty or missing. Repair it from the archive: sudo sh install.sh upgrade`,
      );
    const child = spawn("/bin/sh", [SCRIPT, this.#folder, program, data], {
      detached: true,
      stdio: "ignore",
      cwd: "/",
      env: { PATH, NODE_COMPILE_CACHE: compileCache },
    });
    child.unref();
    // It ends again at once if the mesh refuses this node.
    const hasBegun = (): boolean => this.#running() !== null || child.exitCode !== null;
    await until(hasBegun, START_MS_MAX, "the daemon's supervisor did not start");
  }

  async stop(): Promise<void> {
    const running = this.#running();
    if (running === null) return;
    process.kill(running.pid, "SIGTERM");
    await this.#untilDaemonEnded(() => this.#running() === null, running.pid);
  }

  async restart(): Promise<void> {
    const running = this.#running();
    if (running === null) return this.start();
    const next = join(this.#folder, "next");
    writeDisposable(next, `${SCRIPT}\n`);
    process.kill(running.pid, "SIGUSR1");
    const hasBegunAnew = (): boolean => !existsSync(next) && this.#running() !== null;
    await this.#untilDaemonEnded(hasBegunAnew, running.pid);
  }

  async #untilDaemonEnded(hasEnded: () => boolean, pid: number): Promise<void> {
    const what = `the daemon's supervisor (pid ${pid}) did not stop the daemon`;
    await until(hasEnded, STOP_MS_MAX, what).catch(async () => {
      const daemon = daemonOf(new DataFolder(this.#settings.data));
      if (daemon !== null) process.kill(daemon, "SIGKILL");
      await until(hasEnded, STOP_MS_MAX, what);
    });
  }

  state(): Promise<ServiceState> {
    const running = this.#running();
    if (running !== null) return Promise.resolve({ kind: "running", restarts: running.restarts });
    return Promise.resolve({ kind: existsSync(this.#folder) ? "stopped" : "absent" });
  }

  remove(): Promise<void> {
    rmSync(CRON_FILE, { force: true });
    rmSync(this.#folder, { recursive: true, force: true });
    return Promise.resolve();
  }

  get #log(): string {
    return join(this.#settings.data, "daemon.log");
  }

  /** The script that runs now. After a reboot, another process may have its pid. */
  #running(): { readonly pid: number; readonly restarts: number } | null {
    try {
      const [pid = 0, restarts = 0] = readFileSync(join(this.#folder, "pid"), "utf8").split(" ").map(Number);
      const command = readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0");
      return command.includes(this.#folder) ? { pid, restarts } : null;
    } catch {
      return null;
    }
  }
}

async function until(holds: () => boolean, msMax: number, what: string): Promise<void> {
  for (let waited = 0; !holds(); waited += LOOK_INTERVAL_MS) {
    if (waited >= msMax) throw new SetupError(what);
    await sleep(LOOK_INTERVAL_MS);
  }
}
