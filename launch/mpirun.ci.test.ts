// Needs: mpi
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname, networkInterfaces, tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { nodeId } from "../model/ids.ts";
import type { NetworkInterface } from "../model/node/inventory.ts";
import { launchInput, network } from "./testing/launch-scenario.ts";
import { launchPart } from "./launch.ts";
import { LOST_RACE } from "./lost-race.fixture.ts";
import type { PartLaunch } from "./launch.ts";
import { hostNames } from "./mpi.ts";
import { quoteWord } from "./shell.ts";

/**
 * Runs a real mpirun with what this layer produces: three nodes on this machine, of which only the head's name
 * resolves. The remote shell is a script that gives each node its own environment, as a daemon does.
 */
const openMpi = spawnSync("mpirun", ["--version"], { encoding: "utf8" }).stdout ?? "";
/** The distribution's Python, for which it has mpi4py. */
const python = "/usr/bin/python3";
const hasMpi4py = spawnSync(python, ["-c", "import mpi4py"]).status === 0;
const hasMpich = spawnSync("mpirun.mpich", ["--version"]).status === 0;

let root = "";
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "gml-"));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

describe.skipIf(!openMpi.includes("Open MPI"))("mpirun (skipped where no Open MPI is installed)", () => {
  it.each([
    ["names that do not resolve", ["gm1", "gm2", "gm3"]],
    ["a node with the head's hostname", ["gm1", hostname().toLowerCase(), "gm3"]],
  ])("starts a rank on each node by the remote shell, in that node's own environment: %s", (_, nodes) => {
    const commandLine = `echo "$OMPI_COMM_WORLD_RANK/$OMPI_COMM_WORLD_SIZE $GPUMESH_NODE $PWD $TMPDIR $CUDA_VISIBLE_DEVICES $SAY"
      [ "$(ulimit -S -n)" = "$(ulimit -H -n)" ] || echo "few open files"
      [ -z "$HWLOC_PLUGINS_PATH" ] || echo "no plugins"`;
    const result = run(root, nodes, commandLine, { variables: { SAY: `it's "so" $x` } });
    expect(result.stderr).toBe("");
    expect(result.status).toBe(0);
    expect(result.stdout.trimEnd().split("\n").toSorted()).toEqual(
      nodes.map(
        (node, rank) => `${rank}/3 ${node} ${root}/${rank}/code ${root}/${rank}/.gm GPU-${rank} it's "so" $x`,
      ),
    );
    // Each node can tell that ranks have begun there.
    for (const index of nodes.keys())
      expect(readFileSync(join(root, String(index), "ranks"), "utf8")).toBe("begun\n");
    const calls = readFileSync(join(root, "calls"), "utf8").trimEnd().split("\n");
    expect(calls.toSorted()).toEqual(result.hosts.slice(1).toSorted());
  });

  it
    .skipIf(!hasMpi4py)
    .each([{ OMPI_MCA_mca_base_param_files: "/dev/null" }, { OMPI_MCA_pml: "ucx" }] as Record<
      string,
      string
    >[])("lets Open MPI take UCX for InfiniBand and RoCE, with %j (skipped without mpi4py)", (override) => {
    // As on a machine with such adapters: ompi/mca/pml/ucx/pml_ucx_component.c, mca_pml_ucx_component_init, checks
    // these two.
    const anyDevice = { OMPI_MCA_opal_common_ucx_tls: "any", OMPI_MCA_opal_common_ucx_devices: "any" };
    // Debian's own settings leave UCX out.
    const settings = { ...override, OMPI_MCA_pml_base_verbose: "10" };
    const line = `exec ${python} -c "from mpi4py import MPI"`;
    const { status, stderr } = run(root, ["gm1"], line, { variables: { ...anyDevice, ...settings } });
    expect(stderr).toContain("component ucx selected");
    expect(status).toBe(0);
  });

  it.skipIf(!hasMpi4py).each(["the image's variables", "a file"])(
    "runs with interfaces that are excluded in %s (skipped without mpi4py)",
    (place) => {
      const names = ["btl_tcp_if_exclude", "oob_tcp_if_exclude"];
      const [inFile, inImage] = place === "a file" ? [names, []] : [[], names];
      const others = ["docker0", ...Object.keys(networkInterfaces()).filter((name) => name !== "lo")];
      mkdirSync(join(root, ".openmpi"));
      writeFileSync(
        join(root, ".openmpi/mca-params.conf"),
        inFile.map((name) => `${name} = ${others.join(",")}\n`).join(""),
      );
      const inherited = Object.fromEntries(inImage.map((name) => [`OMPI_MCA_${name}`, "lo,docker0"]));
      const line = `exec ${python} -c "from mpi4py import MPI; print(MPI.COMM_WORLD.size)"`;
      const { stdout, stderr } = run(root, ["gm1"], line, { inherited });
      expect(stderr).not.toContain("exclu");
      expect(stdout).toBe("1\n");
    },
  );

  it("lets a rank wait while the disk has no space for its mark", () => {
    // The rank's first pause frees the disk.
    const script = `ln -sf /dev/full ranks; echo "rm $PWD/ranks" >../bin/sleep; chmod +x ../bin/sleep
      exec mpirun -x PATH="$PWD/../bin:$PATH" "$@"`;
    const { status, stdout, stderr } = run(root, ["gm1"], "echo ran", { mpirun: `sh -c '${script}' sh` });
    expect(stderr).toContain("error");
    expect([status, stdout]).toEqual([0, "ran\n"]);
  });

  it("makes each rank use its own node's interface, although mpirun tells it the head's", () => {
    const interfaces = ["eth0", "ens5", "ib0"];
    const networks = interfaces.map((name, index) => network(name, `fd09::${index + 1}`, "fd09::/64"));
    // This machine has none of these interfaces, so mpirun itself gets another one.
    const options = { networks, variables: { OMPI_MCA_oob_tcp_if_include: "lo" } };
    // A line with the whole name of the variable would count as the job's own choice.
    const line = `env | sed -n "s/^OMPI_MCA_btl_tcp_.*=/$GPUMESH_NODE /p"`;
    const { stdout, stderr } = run(root, ["gm1", "gm2", "gm3"], line, options);
    expect(stderr).toBe("");
    expect(stdout.trimEnd().split("\n").toSorted()).toEqual(["gm1 eth0", "gm2 ens5", "gm3 ib0"]);
  });
});

describe.skipIf(!hasMpich)("mpirun of MPICH (skipped where it is not installed)", () => {
  // Hydra sets that variable for all ranks to the head's interface. MPICH's device ch3 reads it, but Debian does not
  // build ch3.
  it("makes each rank use its own node's interface", () => {
    const networks = ["lo", "ens5", "ib0"].map((name) => network(name, "127.0.0.1", "127.0.0.0/8"));
    const line = `echo "$GPUMESH_NODE $MPIR_CVAR_NEMESIS_TCP_NETWORK_IFACE"`;
    const mpirun = "mpirun.mpich";
    const { stdout, stderr } = run(root, ["gm1", "gm2", "gm3"], line, { networks, mpirun });
    expect(stderr).toBe("");
    expect(stdout.trimEnd().split("\n").toSorted()).toEqual(["gm1 lo", "gm2 ens5", "gm3 ib0"]);
  });
});

interface RunOptions {
  /** The job's own variables. */
  readonly variables?: Readonly<Record<string, string>>;
  /** Variables of the head that the job does not name. */
  readonly inherited?: Readonly<Record<string, string>>;
  /** The interface of each node; the loopback by default. */
  readonly networks?: readonly NetworkInterface[];
  /** The program that the nodes call `mpirun`; by default this machine's own. */
  readonly mpirun?: string;
}

function run(
  root: string,
  nodes: readonly string[],
  commandLine: string,
  { variables = {}, inherited, networks = [], mpirun = "mpirun" }: RunOptions,
) {
  const loopback = network("lo", "127.0.0.1", "127.0.0.0/8");
  const parts = nodes.map((node, index) => ({
    node: nodeId(node),
    hostname: hostname(),
    network: networks[index] ?? loopback,
    gpus: [`GPU-${index}`],
  }));
  const scenario = {
    toolkit: { kind: "customMpi", commandLine, processCount: nodes.length },
    nodes: nodes.length,
    parts,
    spec: { environment: Object.entries(variables).map(([name, value]) => ({ name, value })) },
  } as const;
  const bin = join(root, "bin");
  mkdirSync(bin);
  writeFileSync(join(bin, "mpirun"), `#!/bin/sh\nPATH=\${PATH#*:} exec ${mpirun} "$@"\n`, { mode: 0o755 });
  const hosts = hostNames(launchInput(scenario).attempt.parts);
  const launches = nodes.map((_, index) => {
    const paths = {
      attemptDir: join(root, String(index)),
      previousDir: null,
      rshProgram: join(root, "rsh"),
      path: `${bin}:${process.env["PATH"]}`,
      home: root,
    };
    return prepared(root, String(hosts[index]), launchPart({ ...launchInput(scenario, index), paths }));
  });
  writeFileSync(join(root, "rsh"), remoteShell(root), { mode: 0o755 });
  const head = launches[0]?.tasks[0];
  const [program, ...args] = [...(launches[0]?.activation ?? []), ...(head?.argv ?? [])];
  const options = {
    cwd: join(root, "0"),
    env: { ...inherited, ...head?.environment },
    encoding: "utf8",
    timeout: 60_000,
  } as const;
  const result = spawnSync(String(program), args, options);
  return { ...result, stderr: result.stderr.replaceAll(LOST_RACE, ""), hosts };
}

function prepared(root: string, host: string, launch: ReturnType<typeof launchPart>): PartLaunch {
  if (launch.kind === "refused") throw new Error(launch.reason);
  for (const directory of launch.directories) mkdirSync(directory, { recursive: true });
  for (const { path, content, mode } of launch.files) writeFileSync(path, content, { mode });
  const variables = Object.entries(launch.environment).map(([name, value]) => `${name}=${quoteWord(value)}`);
  writeFileSync(
    join(root, `env-${host}`),
    `cd ${quoteWord(launch.workingDirectory)}\nexec env -i ${variables.join(" ")} /bin/sh -c "$1"\n`,
  );
  return launch;
}

/**
 * Takes arguments as ssh does: options, a host, then words that are joined for the other side's shell, which has its
 * own limits.
 */
function remoteShell(root: string): string {
  return `#!/bin/sh
while [ "\${1#-}" != "$1" ]; do shift; done
host=$1
shift
echo "$host" >> ${root}/calls
ulimit -S -n "$(ulimit -H -n)"
exec /bin/sh ${root}/env-$host "$*"
`;
}
