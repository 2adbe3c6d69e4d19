import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { makeArchive } from "../install/archive.ts";
import { Vm, type Hardware } from "./vm.ts";

/** An emulated machine that is the only node of its mesh, with 4 slots. */
export class Installed {
  readonly vm: Vm;

  private constructor(vm: Vm) {
    this.vm = vm;
  }

  static async boot(): Promise<Installed> {
    const vm = await bootWithArchive();
    try {
      await vm.sh("sh /srv/new/install.sh init --advertise 127.0.0.1:7480 --slots 4");
      return new Installed(vm);
    } catch (error) {
      await vm.close();
      throw error;
    }
  }

  /** Returns the job's number. */
  async submit(job: Readonly<Record<string, unknown>>): Promise<string> {
    const text = JSON.stringify({ slotsPerNode: 1, ...job });
    const said = await this.vm.sh(`gpumesh --output json job submit -f - <<'END'\n${text}\nEND`);
    return /"jobId": *"?(\d+)/.exec(said)?.[1] ?? said;
  }
}

/** Boots a machine that has the unpacked archive in /srv/new. */
export async function bootWithArchive(hardware?: Hardware): Promise<Vm> {
  const place = mkdtempSync(join(tmpdir(), "gm-vm-archive-"));
  const [folder, archive] = [makeArchive(), join(place, "archive")];
  let vm: Vm | undefined;
  try {
    await promisify(execFile)("tar", ["-C", folder, "-cf", archive, "."]);
    vm = await Vm.boot(archive, hardware);
    await vm.sh("mkdir /srv/new && tar xf /dev/vdb -C /srv/new");
    return vm;
  } catch (error) {
    await vm?.close();
    throw error;
  } finally {
    // qemu keeps the archive open.
    for (const path of [folder, place]) rmSync(path, { recursive: true });
  }
}
