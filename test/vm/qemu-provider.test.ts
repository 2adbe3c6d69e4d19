// Needs: root, network namespaces, python, qemu
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe } from "vitest";
import { CommandProvider } from "../../daemon/cloud/providers/command-provider.ts";
import { itKeepsTheProviderContract } from "../../daemon/cloud/providers/testing/provider-contract.ts";
import { examplePrograms } from "../hosts/example-programs.ts";
import { Hosts } from "../hosts/hosts.ts";

describe("the example for qemu", () => {
  const dir = mkdtempSync(join(tmpdir(), "gm-qemu-"));
  const image = join(dir, "image");
  let hosts: Hosts;
  let provider: CommandProvider;
  beforeAll(() => {
    hosts = Hosts.make(1);
    // Nothing can start from this disk, and the machines are there all the same.
    writeFileSync(image, "");
    truncateSync(image, 1_048_576);
    const places = {
      "/var/lib/gpumesh-vms": join(dir, "vms"),
      "/var/lib/gpumesh-images/debian-12-genericcloud-amd64.qcow2": `${image},format=raw`,
    };
    const programs = examplePrograms("qemu", hosts, places);
    provider = new CommandProvider({
      folder: join(dir, "run"),
      record: { name: "qemu", programs, secrets: [] },
      variables: {},
    });
  });
  afterAll(() => {
    hosts?.remove();
    rmSync(dir, { recursive: true });
  });

  itKeepsTheProviderContract(() => ({
    provider,
    mesh: "m1",
    neighbour: "m2",
    joinToken: () => Promise.resolve(""),
  }));
});
