import type { Job, Mesh } from "../../client/client.ts";
import { visible } from "../../output/visible.ts";

const LINES_MAX = 10;

/** The last lines of the command that made a job fail. Empty if no command did, or if its node does not answer. */
export async function lastWords(mesh: Mesh, job: Job): Promise<string> {
  if (job.state !== "failed") return "";
  const [prefix = "", name] = /^component (\w+): /.exec(job.reason) ?? [];
  const reason = job.reason.slice(prefix.length);
  const { id = job.id, label } = job.components.find((component) => component.name === name) ?? {};
  if (name !== undefined && name !== job.component?.name && label === undefined) return "";
  const { attempts } = id === job.id ? job : await mesh.job(id);
  const commands = attempts.at(-1)?.parts.flatMap((part) => part.commands) ?? [];
  const command = commands.find((name) => reason.startsWith(`${name} on node `));
  if (command === undefined) return "";
  const lines = await mesh.lastLines(id, command, LINES_MAX).catch(() => []);
  if (lines.every((line) => line.trim() === "")) return "";
  const shown = lines.map((line) => `  ${visible(line.replaceAll("\t", "  "))}\n`);
  return `\nThe last lines of ${command}${label ? ` of ${label}` : ""} on standard error:\n${shown.join("")}`;
}
