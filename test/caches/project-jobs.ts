import { expect } from "vitest";
import { IMAGE, NodeAndClient, USERS, type User } from "./node-and-client.ts";
import type { Project } from "./project.ts";

const BUILD = "mkdir -p $GPUMESH_SETUP_DIR/own && cp settings built && cp settings $GPUMESH_SETUP_DIR/own";

interface Job {
  readonly user: User;
  readonly image: readonly string[];
  /** A file outside the working directory that its setup writes; empty for none. */
  readonly outside: string;
}

export function listJobs(canMount: boolean): readonly Job[] {
  const onNode = ["", "$HOME/.trainrc"].map((outside) => ({ image: [], outside }));
  const inImage = ["", "$HOME/.trainrc", "/workspace/trainrc"].map((outside) => ({
    image: ["--image", IMAGE],
    outside,
  }));
  return USERS.flatMap((user) => [...onNode, ...(canMount ? inImage : [])].map((job) => ({ user, ...job })));
}

/** Returns what each job has seen. */
export async function runAll(place: NodeAndClient, project: Project, jobs: readonly Job[], spoils: string) {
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

/** Returns what each job sees on a node and client that begin with empty caches. */
export async function runOnNewNode(canMount: boolean, project: Project, jobs: readonly Job[]) {
  const fresh = await NodeAndClient.start(canMount);
  await using stack = new AsyncDisposableStack();
  stack.defer(() => fresh.stop());
  const seen = await runAll(fresh, project, jobs, "");
  for (const text of Object.values(seen))
    expect(text).toMatch(/^code.py: \d+\na: \d+\nb: \d+\na: \d+\n\S+: \d+\n/);
  return seen;
}
