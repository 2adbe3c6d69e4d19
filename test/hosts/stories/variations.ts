import { Random } from "../../sim/random.ts";
import { changeJobs, listJobs, type Story, type StoryJob } from "./story.ts";

/**
 * Adds what would go wrong on a shared disk: work before the first save, one table from several tasks, two stages with one checkpoint
 * directory, and reruns of a chain. Jobs in place fare as on that disk, so their story stays as it is.
 */
export function varyStory(story: Story): Story {
  if (story.folder === "mounted") return story;
  const random = new Random(`variations/${story.seed}`);
  const varied = changeJobs(story, (job) => {
    if (job.shape === "array")
      return job.command !== "map" && job.hasOneOutput ? { ...job, table: "one name" } : job;
    const mayRestart = job.command === "run" && job.setup === null && job.exitCode === 0;
    if (!mayRestart || job.interruption !== "none" || !random.chance(0.15)) return job;
    const interruption = random.pick(["crash", "requeue"] as const);
    return { ...job, interruption, checkpoint: `out-${job.name}`, savesInTime: false };
  });
  const [first, second] = listJobs(varied);
  if (first === undefined || second === undefined || !isPlain(first) || !isPlain(second)) return varied;
  if (!second.dependencies.every(({ kind }) => kind === "afterok" || kind === "afterany")) return varied;
  if (second.dependencies.length === 0) return varied;
  if (story.seed % 2 === 0) return addReruns(varied, first, second);
  return changeJobs(varied, (job) =>
    job === first || job === second ? { ...job, checkpoint: `out-${first.name}` } : job,
  );
}

/** The story as its user means it: nothing interrupts a job, each stage has its own saves, and no task's rows are lost. */
export function leaveUndisturbed(story: Story): Story {
  return changeJobs(story, (job) => ({
    ...job,
    interruption: "none",
    checkpoint: job.checkpoint === null ? null : `out-${job.name}`,
    table: job.table === "none" ? "none" : "numbered",
    rerunOf: null,
  }));
}

/** Whether two intents look the same in it, so that a refusal is right. */
export function isAmbiguous(story: Story): boolean {
  return listJobs(story).some(
    ({ name, checkpoint, rerunOf }) => rerunOf !== null || (checkpoint ?? `out-${name}`) !== `out-${name}`,
  );
}

function isPlain({ command, shape, setup, exitCode }: StoryJob): boolean {
  return command === "run" && shape !== "array" && setup === null && exitCode === 0;
}

/** Each rerun has another program, so that what the first one wrote would show. A rerun keeps its upload, so nothing is edited. */
function addReruns(story: Story, first: StoryJob, second: StoryJob): Story {
  const calm = { interruption: "none", checkpoint: null, lingers: false } as const;
  const rerun = (job: StoryJob, name: string): StoryJob => ({
    ...job,
    ...calm,
    name,
    rerunOf: job.name,
    dependencies: [],
    turns: job.turns.map(({ rank, line }) => ({ rank, line: line.replace(/\b[a-z](?=-\d+$)/, name) })),
  });
  return {
    ...story,
    steps: [
      { kind: "submit", job: { ...first, ...calm } },
      { kind: "submit", job: { ...second, ...calm } },
      { kind: "wait" },
      { kind: "clean" },
      { kind: "submit", job: rerun(first, "y") },
      { kind: "wait" },
      { kind: "submit", job: rerun(second, "z") },
    ],
  };
}
