import type { SystemPackage } from "../../runtime/system-packages.ts";
import type { Volume } from "../../model/job/volume.ts";

/** A program of the node that mounts volumes of one kind. */
export interface Tool {
  /** What must be on the node's PATH. The first one names the tool. */
  readonly programs: readonly string[];
  /** The type of file system that the kernel must know. */
  readonly fileSystem: string;
  /** The packages that have the programs, for a node without them. */
  readonly packages: readonly SystemPackage[];
  /** False for volumes that it cannot mount as they should be. By default it mounts all of its kind. */
  readonly suits?: (volume: Volume) => boolean;
  readonly mounting: (volume: Volume, password: string, place: VolumePaths) => Promise<Mounting>;
}

/** Where a volume goes on this node. All paths are absolute. */
export interface VolumePaths {
  /** The empty folder to mount on. */
  readonly target: string;
  /** A folder for the tool alone, which outlives it. */
  readonly cache: string;
  readonly cacheMiB: number;
  /** The file with the text of `Mounting.file`, which only the daemon's user can read. */
  readonly file: string;
  /** The user whose job uses the volume. */
  readonly user: { readonly uid: number; readonly gid: number };
  /** Absent for jobs that name none. */
  readonly userName?: string;
  /** The command that mounts folders of other nodes. */
  readonly otherNodes: readonly string[];
}

/** How a tool is called. */
export interface Mounting {
  readonly argv: readonly string[];
  /** Variables of the call, which may be secret. */
  readonly secrets?: Readonly<Record<string, string>>;
  readonly file?: string;
  /** A command that fails if what is mounted does not exist. Asked about an empty volume, which may be a wrong name. */
  readonly existence?: readonly string[];
  /** A command that succeeds if an empty volume is really a file. */
  readonly fileTest?: readonly string[];
  /** How far the kernel reads ahead, in place of 128 KiB. */
  readonly readAheadKiB?: number;
  /** The program runs as long as the volume is mounted. Else the kernel serves the volume, and the program ends at once. */
  readonly keepsRunning: boolean;
}
