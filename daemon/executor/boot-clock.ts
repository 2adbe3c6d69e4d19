import { openSync, readFileSync, readSync } from "node:fs";

/**
 * Milliseconds since boot, in steps of 10, on the clock with which shims compare their deadlines. It goes on while the
 * machine is suspended, and nobody can set it (proc_uptime(5), CLOCK_BOOTTIME). The file is served from memory, so
 * reading it does not block.
 */
export function bootClockMs(): number {
  // The file stays open: opening it takes longer than reading it, and it is read several times a second.
  uptimeFd ??= openSync(UPTIME_FILE, "r");
  return parseUptimeMs(buffer.toString("latin1", 0, readSync(uptimeFd, buffer, 0, buffer.length, 0)));
}

/** `1318.07 2556.33` -> 1318070. Throws on any other form: without this clock no deadline can be kept. */
export function parseUptimeMs(text: string): number {
  const match = /^(\d{1,12})\.(\d{2})(?:\s|$)/.exec(text);
  if (match === null) {
    throw new Error(
      `${UPTIME_FILE} holds ${JSON.stringify(text.slice(0, 64))}, which is not an uptime: is /proc mounted?`,
    );
  }
  return Number(match[1]) * 1000 + Number(match[2]) * 10;
}

/** Names this boot of the kernel. Another id proves that everything that was started before is gone. */
export function readBootId(): string {
  const id = readFileSync(BOOT_ID_FILE, "utf8").trim();
  if (!/^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(id)) {
    throw new Error(
      `${BOOT_ID_FILE} holds ${JSON.stringify(id.slice(0, 64))}, which is not a boot id: is /proc mounted?`,
    );
  }
  return id;
}

const BOOT_ID_FILE = "/proc/sys/kernel/random/boot_id";
const UPTIME_FILE = "/proc/uptime";
const buffer = Buffer.alloc(64);
let uptimeFd: number | undefined;
