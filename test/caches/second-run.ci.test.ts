// Needs: root, network namespaces, docker
import { expect, it, onTestFinished } from "vitest";
import { NodeAndClient } from "./node-and-client.ts";
import { listJobs, runAll, runOnNewNode } from "./project-jobs.ts";
import { Project } from "./project.ts";

// One fixed history. used-node.test.ts has random ones, with containers and two users.

it.each([false, true])(
  "jobs see an edit, and no write of earlier jobs; the node can mount: %s",
  async (canMount) => {
    const jobs = listJobs(canMount).filter(({ user, image }) => user === "root" && image.length === 0);
    const project = new Project();
    onTestFinished(() => project.remove());
    const used = await NodeAndClient.start(canMount);
    onTestFinished(() => used.stop());

    await runAll(used, project, jobs, "inputs");
    project.edits["tokens are written through a mapping"]();
    const seen = await runAll(used, project, jobs, "");

    expect(seen).toEqual(await runOnNewNode(canMount, project, jobs));
  },
);
