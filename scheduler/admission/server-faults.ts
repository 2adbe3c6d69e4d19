import type { Fault } from "../../model/fault.ts";
import { componentPath } from "../../model/job/component-path.ts";
import type { JobSpec } from "../../model/job/job.ts";
import type { Link } from "../../model/job/link.ts";
import { addressVariable, listServers, whyNoServers } from "../../model/job/server.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Source } from "./input-faults.ts";

/** The faults of a job that waits for servers. */
export function awaitedServerFaults(
  view: StateView,
  spec: JobSpec,
  links: readonly Link<Source>[],
): readonly Fault[] {
  const why = whyNoLinkedServers(view, spec, links);
  return why === null
    ? nameClashes(view, spec, links)
    : [{ path: "after", found: "ready", allowed: `only for a server: ${why}` }];
}

function nameClashes(view: StateView, spec: JobSpec, links: readonly Link<Source>[]): readonly Fault[] {
  if (spec.sidecars === undefined) return [];
  const servers = [
    ...listServers(spec).flatMap(({ job }) => view.liveJob(job) ?? []),
    ...links.flatMap(({ rule, source }) => (rule === "ready" ? source : [])),
  ];
  return [spec.component?.name ?? "", ...spec.sidecars.map(({ name }) => name)]
    .filter((name) => servers.some((server) => server.spec.name === name))
    .map((name) => ({
      path: componentPath(name, ""),
      found: "the name of a server in after",
      allowed: `another name, because ${addressVariable(name)} holds one address`,
    }));
}

/** The jobs of the same submit have no numbers yet, so `apply` cannot check them. */
function whyNoLinkedServers(view: StateView, spec: JobSpec, links: readonly Link<Source>[]): string | null {
  const sources = new Set(links.flatMap(({ rule, source }) => (rule === "ready" ? source : [])));
  if (sources.size === 0) return null;
  const whole = sources.values().find(({ array }) => array !== null);
  if (whole !== undefined) return `ready takes one job, but ${whole.spec.name} is an array`;
  const earlier = listServers(spec).flatMap(({ job }) => view.liveJob(job) ?? []);
  return whyNoServers([...earlier, ...sources].map((server) => server.spec));
}

/** The faults of a plain job's or a component's own `ready` and `$PORT`. */
export function ownServerFaults(spec: JobSpec): readonly Fault[] {
  const { ready, readyTimeout, environment, component } = spec;
  if (ready === undefined && readyTimeout !== undefined)
    return [
      { path: "readyTimeout", found: readyTimeout, allowed: "only with ready, such as --ready /health" },
    ];
  if (
    (component ?? ready) !== undefined &&
    [...environment, ...(spec.secrets ?? [])].some(({ name }) => name === "PORT")
  ) {
    const allowed = `no variable PORT, because ${component ? "each component" : "a job with ready"} gets a free $PORT: remove yours`;
    return [{ path: "env", found: "PORT", allowed }];
  }
  return [];
}
