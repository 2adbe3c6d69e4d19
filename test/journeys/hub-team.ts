import { execFile } from "node:child_process";
import { chmodSync, cpSync, mkdirSync, mkdtempSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { DataFolder } from "../../daemon/setup/data-folder.ts";
import { writeFakeGpus } from "../../daemon/setup/fake-gpus.ts";
import { cliProgram } from "../../package/programs.fixture.ts";
import { HubService } from "../harness/hub-service.ts";
import { TestMesh, type TestMeshOptions } from "../harness/test-mesh.ts";
import { FRAMEWORKS_PREFIX } from "../machine.ts";

export const PYTHON = `${FRAMEWORKS_PREFIX}/bin/python`;
export const OWNER = "owner";

/** Three nodes with two simulated GPUs each, a stand-in hub, and users with Unix accounts of their own. */
export class HubTeam {
  readonly mesh: TestMesh;
  readonly hub: HubService;
  /** The working directory of all users: a copy of `projects/hub`. */
  readonly project: string;

  private constructor(mesh: TestMesh, hub: HubService) {
    this.mesh = mesh;
    this.hub = hub;
    this.project = join(mesh.dir, "project");
  }

  static async start(
    users: readonly string[],
    options: Pick<TestMeshOptions, "wrap" | "environment"> = {},
  ): Promise<HubTeam> {
    const beforeStart: TestMeshOptions["beforeStart"] = ({ folder }) =>
      writeFakeGpus(new DataFolder(folder), 2);
    const team = new HubTeam(
      await TestMesh.start({ daemons: 3, slots: 4, beforeStart, ...options }),
      await HubService.start(),
    );
    try {
      chmodSync(team.mesh.dir, 0o755);
      cpSync(join(import.meta.dirname, "projects/hub"), team.project, { recursive: true });
      await team.type(OWNER, "mesh", "set", "--own-jobs-only", "on");
      for (const user of users) {
        const { token } = await team.mesh.client.setPerson(user, { role: "contributor", login: true });
        await team.type(user, "login", token);
      }
      return team;
    } catch (error) {
      await team.stop();
      throw error;
    }
  }

  /** Runs the CLI in the shell of a user, whose token for the hub is `hf_USER`. Returns its stdout. */
  async type(user: string, ...words: readonly string[]): Promise<string> {
    const home = join(this.mesh.dir, "homes", user);
    mkdirSync(home, { recursive: true });
    const context = user === OWNER ? this.mesh.contextDir : join(home, "context");
    const env = {
      ...process.env,
      HOME: home,
      GPUMESH_CONTEXT: context,
      HF_ENDPOINT: this.hub.url,
      HF_TOKEN: `hf_${user}`,
    };
    return (await promisify(execFile)(process.execPath, [cliProgram, ...words], { cwd: this.project, env }))
      .stdout;
  }

  /** Returns a folder with a new model, and the line that load.py prints for it. It has 48 * layers * width² bytes. */
  async makeModel(
    seed: number,
    layers = 2,
    width = 8,
  ): Promise<{ readonly folder: string; readonly line: string }> {
    const folder = mkdtempSync(join(this.mesh.dir, "model-"));
    const words = ["-B", "make_model.py", folder, ...[seed, layers, width].map(String)];
    const { stdout } = await promisify(execFile)(PYTHON, words, {
      cwd: this.project,
      env: { HF_HUB_OFFLINE: "1" },
    });
    return { folder, line: stdout.trim() };
  }

  async stop(): Promise<void> {
    await this.hub.close();
    await this.mesh.stop();
  }
}

/** The lines of load.py in a job's output. */
export function findModels(output: string): readonly string[] {
  return output.match(/model [0-9a-f]{64}/g) ?? [];
}
