import { execFile, execFileSync } from "node:child_process";
import { closeSync, fstatSync, openSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { promisify } from "node:util";
import { untilOrThrow } from "../harness/test-daemon.ts";

const run = promisify(execFile);

/** An image takes only the space of its files. What has reached it outlasts a cut, so ext4 need not wait for barriers. */
const FILE_SYSTEMS = {
  ext4: {
    mkfs: ["-m", "0", "-J", "size=32", "-E", "lazy_itable_init,lazy_journal_init"],
    mount: "loop,discard,noinit_itable,nobarrier",
  },
  xfs: { mkfs: [], mount: "loop,discard" },
};
export type FileSystem = keyof typeof FILE_SYSTEMS;

const IMAGE_BYTES = 64 * 2 ** 30;
const RELEASE_MS_MAX = 120_000;
/** A file that is written in the last instant before a cut. */
const CANARY = "canary";
/**
 * Writes the canary into the folder on stdin, and shuts its file system down. EXT4_IOC_SHUTDOWN and XFS_IOC_GOINGDOWN have
 * the same number, and 2 is NOLOGFLUSH: ioctl_xfs_goingdown(2). Node has no ioctl.
 */
const SHUT_DOWN = `
  open(my $canary, ">", "/proc/self/fd/0/${CANARY}") or die "open: $!";
  syswrite($canary, "unsynced") or die "write: $!";
  ioctl(STDIN, 0x8004587D, my $flags = pack("I", 2)) or die "ioctl: $!";`;

/**
 * The disk of a test machine: an image that can lose all that was not synced. Mount it only in a mount namespace of its
 * own. The kernel then frees the mount and the loop device with the last process there, however the test ends.
 */
export class Disk {
  readonly image: string;
  readonly mountOptions: string;

  /** Makes an empty one. */
  constructor(image: string, fileSystem: FileSystem) {
    const { mkfs, mount } = FILE_SYSTEMS[fileSystem];
    this.image = image;
    this.mountOptions = mount;
    writeFileSync(image, "", { flag: "wx" });
    truncateSync(image, IMAGE_BYTES);
    execFileSync(`mkfs.${fileSystem}`, ["-q", ...mkfs, image]);
  }

  /** Ends all writing, and flushes neither data nor journal. Refuses a folder of any other file system. */
  async shutDown(folder: string): Promise<void> {
    const devices = await this.#loopDevices();
    const descriptor = openSync(folder, "r");
    try {
      const { dev } = fstatSync(descriptor);
      if (!devices.some((device) => statSync(device).rdev === dev))
        throw new Error(`${folder} is not on ${this.image}, so it is not shut down`);
      execFileSync("perl", ["-e", SHUT_DOWN], { stdio: [descriptor, "ignore", "pipe"] });
    } finally {
      closeSync(descriptor);
    }
  }

  /** After `shutDown` and the release: replays the journal, and rejects if the canary has survived. */
  async expectLoss(): Promise<void> {
    const script = `mount -o "$0" "$1" "$2"; cd "$2"; touch ${CANARY}; cat ${CANARY}; rm ${CANARY}`;
    const words = [this.mountOptions, this.image, dirname(this.image)];
    const { stdout } = await run("unshare", ["--mount", "sh", "-ec", script, ...words]);
    await this.whenReleased();
    if (stdout === "unsynced") throw new Error(`the power cut has lost nothing on ${this.image}`);
  }

  async whenReleased(): Promise<void> {
    await untilOrThrow(
      async () => (await this.#loopDevices()).length === 0,
      RELEASE_MS_MAX,
      () => `no loop device has ${this.image}`,
    );
  }

  async #loopDevices(): Promise<readonly string[]> {
    const { stdout } = await run("losetup", ["--noheadings", "--output", "NAME", "--associated", this.image]);
    return stdout.match(/\S+/g) ?? [];
  }
}
