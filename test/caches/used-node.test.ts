import { expect, it, onTestFinished } from "vitest";
import { Random } from "../sim/random.ts";
import { IMAGE, NodeAndClient, USERS, type User } from "./node-and-client.ts";
import { Project } from "./project.ts";

const SEED = process.env["SEED"] ?? "1";
const ROUNDS = 4;
const EDIT_CHANCE = 0.4;
const BUILD = "mkdir -p $GPUMESH_SETUP_DIR/own && cp settings built && cp settings $GPUMESH_SETUP_DIR/own";

interface Job {
  readonly user: User;
  readonly image: readonly string[];
  /** A file outside the working directory that its setup writes; empty for none. */
  readonly outside: string;
}

function listJobs(canMount: boolean): readonly Job[] {
  const onNode = ["", "$HOME/.trainrc"].map((outside) => ({ image: [], outside }));
  const inImage = ["", "$HOME/.trainrc", "/workspace/trainrc"].map((outside) => ({
    image: ["--image", IMAGE],
    outside,
  }));
  return USERS.flatMap((user) => [...onNode, ...(canMount ? inImage : [])].map((job) => ({ user, ...job })));
}

/** Returns what each job has seen. */
async function runAll(place: NodeAndClient, project: Project, jobs: readonly Job[], spoils: string) {
  await place.buildImage(project.imageVersion);
  const seen: Record<string, string> = {};
  const runJobsOf = async (owner: User) => {
    for (const { user, image, outside } of jobs.filter((job) => job.user === owner)) {
      const setup = outside === "" ? BUILD : `cp settings ${outside}`;
      const options = [
        "--gpus",
        "0",
        "--upload",
        "--data",
        "./images",
        "--data",
        "./tokens",
        "--setup",
        setup,
        ...image,
      ];
      const command = `sh program.sh "${outside}" ${spoils}`;
      seen[[user, ...image, setup].join(" ")] = await place.type(
        user,
        project.folder,
        "run",
        ...options,
        "--",
        command,
      );
    }
  };
  await Promise.all(USERS.map(runJobsOf));
  return seen;
}

it.each([false, true])(
  "a used node and client give a job what new ones give; the node can mount: %s",
  async (canMount) => {
    const random = new Random(`${SEED} ${canMount}`);
    const jobs = listJobs(canMount);
    const project = new Project();
    onTestFinished(() => project.remove());
    const used = await NodeAndClient.start(canMount);
    onTestFinished(() => used.stop());
    const history: string[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      const edits = Object.entries(project.edits).filter(() => random.chance(EDIT_CHANCE));
      for (const [, edit] of edits) edit();
      const spoils = random.chance(EDIT_CHANCE) ? "all" : "inputs";
      history.push(...edits.map(([name]) => name), `jobs run, and spoil ${spoils}`);
      const seen = await runAll(used, project, jobs, spoils);
      // The first round only fills the caches.
      if (round === 0) continue;
      const fresh = await NodeAndClient.start(canMount);
      await using stack = new AsyncDisposableStack();
      stack.defer(() => fresh.stop());
      const expected = await runAll(fresh, project, jobs, "");
      for (const text of Object.values(expected))
        expect(text).toMatch(/^code.py: \d+\na: \d+\nb: \d+\na: \d+\n\S+: \d+\n/);
      expect(seen, `seed ${SEED}: ${history.join("; ")}`).toEqual(expected);
    }
  },
);
