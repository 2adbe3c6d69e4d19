const UNITS = ["bytes", "kB", "MB", "GB", "TB"] as const;

/** An amount of data for display: `3.2 GB`, in powers of 1000. Powers of 1024 are always printed as MiB or GiB. */
export function formatBytes(bytes: number): string {
  const power = bytes < 1_000 ? 0 : Math.min(UNITS.length - 1, Math.floor(Math.log10(bytes) / 3));
  const amount = bytes / 1_000 ** power;
  return `${power === 0 || amount >= 100 ? Math.round(amount) : amount.toFixed(1)} ${UNITS[power]}`;
}
