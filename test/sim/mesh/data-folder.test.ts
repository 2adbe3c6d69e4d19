import { mount } from "./simulated-node.ts";
import { expect, it } from "vitest";
import { Directory } from "../../../daemon/mesh/members/directory.ts";
import { DataFolder } from "../../../daemon/setup/data-folder.ts";
import { Random } from "../random.ts";
import { FileDisk } from "./file-disk.ts";

it("finds the newest directory after a power failure, so that a voter still knows that it is one", () => {
  const rates = { fsyncMs: 1, slowFsync: 0, fsyncErrors: 0 };
  for (let seed = 1; seed <= 20; seed++) {
    const disk = new FileDisk(new Random(`disk ${seed}`), rates, () => null);
    const folder = new DataFolder(mount("n1", disk));
    const member = { name: "n1", number: 1, address: "n1:7400" };
    for (const raftRole of ["client", "learner", "voter"] as const) {
      folder.writeDirectoryNow(new Directory("mesh", [{ ...member, raftRole }]));
    }
    disk.losePower();
    expect(folder.readDirectory()?.byName("n1")?.raftRole, `disk ${seed}`).toBe("voter");
  }
});
