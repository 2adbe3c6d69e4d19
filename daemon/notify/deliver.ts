import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeDisposable } from "../../runtime/node-files.ts";
import { errorMessage } from "../../runtime/errors.ts";
import { httpRequest } from "../../runtime/http-request.ts";
import { proxyVariables } from "../../runtime/proxy-variables.ts";
import { formatInstant } from "../../model/text/instant.ts";
import type { MeshEvent } from "../../model/events/mesh-event.ts";
import { adminPath, findProgram } from "../executor/processes/system-programs.ts";
import { runCommand } from "../../runtime/run-command.ts";
import type { Deliver } from "./notifier.ts";
import { installAdvice } from "../../runtime/system-packages.ts";

const TIMEOUT_MS = 15_000;

type Told = Parameters<Deliver>[2];

/** Tells of events by HTTP, mail or a command of this machine. */
export const deliver: Deliver = async (way, place, message) => {
  if (way === "webhook") return post(place, message);
  if (way === "command") return run(place, `${JSON.stringify(documentOf(message))}\n`);
  const sendmail = findProgram("sendmail");
  if (sendmail === null)
    throw new Error(
      `the leader's machine has no sendmail. On every voter, run: ${installAdvice(["msmtp-mta"])}`,
    );
  return run(`${sendmail} -t -i`, mailOf(place, message));
};

async function post(url: string, message: Told): Promise<void> {
  const { status, statusText } = await httpRequest(new URL(url), {
    route: "proxy",
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(documentOf(message)),
    timeoutMs: TIMEOUT_MS,
  }).catch((error: unknown) => {
    throw new Error(`no answer: ${errorMessage(error)}`);
  });
  if (status >= 300) throw new Error(`the answer was ${status} ${statusText}`.trim());
}

async function run(commandLine: string, input: string): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), "gpumesh-tell-"));
  try {
    const file = join(folder, "message");
    writeDisposable(file, input);
    const env = { PATH: adminPath, HOME: process.env["HOME"] ?? "/", LANG: "C.UTF-8", ...proxyVariables() };
    const script = 'exec <"$1"; eval "$0"';
    const end = await runCommand("/bin/sh", ["-c", script, commandLine, file], {
      timeoutMs: TIMEOUT_MS,
      env,
    });
    if (end.kind !== "exited") throw new Error(end.kind === "failed" ? end.reason : "there is no /bin/sh");
    if (end.exitCode !== 0)
      throw new Error(`exit code ${end.exitCode}: ${inOneLine(end.stderr) || "it wrote nothing"}`);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** What webhooks and commands get. */
function documentOf({ mesh, events, more }: Told): object {
  return {
    mesh,
    // Slack and Mattermost show this property, and take these three characters for markup.
    text: textOf({ mesh, events, more })
      .replaceAll("&", "&amp;")
      .replaceAll("<", "&lt;")
      .replaceAll(">", "&gt;"),
    events: events.map(({ at, job, released: _released, machine: _machine, ...event }) => ({
      ...event,
      atMs: at,
      ...(job && { jobId: job }),
    })),
    more,
  };
}

export function mailOf(to: string, message: Told): string {
  const kinds = [...new Set(message.events.map(({ kind }) => kind))].join(", ");
  const headers = [
    `To: ${to}`,
    // Only fixed words, so that no name of a job becomes a header.
    `Subject: [gpumesh] ${kinds}`,
    "MIME-Version: 1.0",
    "Content-Type: text/plain; charset=utf-8",
    "Content-Transfer-Encoding: 8bit",
    "Auto-Submitted: auto-generated",
  ];
  return `${headers.join("\n")}\n\n${textOf(message)}\n`;
}

function textOf({ events, more }: Told): string {
  const older = more === 0 ? [] : [`${more} older events are left out; to see them: gpumesh events`];
  return [...older, ...events.map(lineOf)].join("\n");
}

const lineOf = ({ at, text }: MeshEvent): string => `${formatInstant(at)}  ${inOneLine(text)}`;

/** Mail allows 998 bytes a line. */
function inOneLine(text: string): string {
  return text
    .replaceAll(/[\p{C}\s]+/gu, " ")
    .trim()
    .slice(0, 300);
}
