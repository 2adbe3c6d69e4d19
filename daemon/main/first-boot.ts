import { JOIN_MS_MAX } from "../../model/pool/machine.ts";
import type { VmOptions } from "../../model/pool/vm-options.ts";
import { shellWord } from "../../model/text/shell-word.ts";
import type { InstallerEndpoint } from "../installer/join-line.ts";

const PAUSE_SECONDS = 10;

/**
 * The script that lets a new machine join. cloud-init runs it only once, so it retries for as long as the pool waits.
 * Providers append options of `join` to its last line.
 */
export function firstBootScript(
  { url, pin }: InstallerEndpoint,
  token: string,
  name: string,
  { scratch, powerOffAfterSeconds }: VmOptions = {},
): string {
  const options = ["--name", name, "--add-repositories"];
  if (scratch !== undefined) options.push("--scratch", shellWord(scratch));
  if (powerOffAfterSeconds !== undefined) options.push("--power-off-after", `${powerOffAfterSeconds}s`);
  return `#!/bin/sh
install_gpumesh() {
  tries=${JOIN_MS_MAX / 1_000 / PAUSE_SECONDS}
  [ "$(id -u)" = 0 ] && sudo= || sudo=sudo
  until installer=$(curl -fsSk --max-time 30 --pinnedpubkey '${pin}' '${url}/install') &&
    printf '%s\\n' "$installer" | $sudo sh -s -- "$@"; do
    tries=$((tries - 1))
    echo "gpumesh: could not join through ${url}; tries left: $tries" >&2
    [ "$tries" -gt 0 ] || return 1
    sleep ${PAUSE_SECONDS}
  done
}
install_gpumesh join ${token} ${options.join(" ")}
`;
}
