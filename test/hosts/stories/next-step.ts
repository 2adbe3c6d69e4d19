import { HELD_FILE, type Step, type Story, type StoryJob } from "./story.ts";

/** The story of a user who does what the refusal of that job says. Undefined if it names no step. */
export function followAdvice(
  story: Story,
  name: string,
  message: string,
  ids: ReadonlyMap<string, number>,
): Story | undefined {
  const line = /add the line (\S+) to \S*\.gpumeshignore/.exec(message)?.[1];
  if (line !== undefined) return { ...story, meshIgnore: [...story.meshIgnore, line] };
  const changeSubmit = (change: (job: StoryJob) => readonly Step[]): Story => ({
    ...story,
    steps: story.steps.flatMap((step) =>
      step.kind === "submit" && step.job.name === name ? change(step.job) : [step],
    ),
  });
  if (message.includes("--resume-from") && /another (?:checkpoint )?directory/.test(message))
    return changeSubmit((job) => [{ kind: "submit", job: { ...job, checkpoint: `out-${name}` } }]);
  const newer = [...ids].findLast(([, id]) => new RegExp(`--after (?:\\w+:)?${id}\\b`).test(message))?.[0];
  if (newer !== undefined)
    return changeSubmit((job) => [
      { kind: "submit", job: { ...job, dependencies: [{ job: newer, kind: "afterok" }] } },
    ]);
  if (message.includes("gpumesh job wait"))
    return changeSubmit((job) => [
      { kind: "wait" },
      { kind: "submit", job: message.includes("without --inputs-from") ? { ...job, dependencies: [] } : job },
    ]);
  if (message.includes(HELD_FILE) && /\bclose\b/i.test(message))
    return changeSubmit((job) => [{ kind: "submit", job: { ...job, heldFile: "closed first" } }]);
  const option = /--(?:upload-env|upload|no-upload|follow-links)\b/.exec(message)?.[0];
  return option === undefined ? undefined : { ...story, options: [...story.options, option] };
}
