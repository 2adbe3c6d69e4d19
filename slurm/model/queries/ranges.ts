/** `1-3,7` for 1, 2, 3, 7. It has no steps, which submitit's `read_job_id` cannot read. */
export function formatRanges(numbers: readonly string[]): string {
  const ranges: [first: string, last: string][] = [];
  for (const number of numbers) {
    const range = ranges.at(-1);
    if (range && number === String(Number(range[1]) + 1).padStart(range[0].length, "0")) range[1] = number;
    else ranges.push([number, number]);
  }
  return ranges.map(([first, last]) => (first === last ? first : `${first}-${last}`)).join(",");
}

/** The reverse of `expandHostlist`; it keeps the order, and leaves addresses as they are in `SLURM_JOB_NODELIST`. */
export function compressHostlist(hosts: readonly string[]): string {
  const groups: { readonly prefix: string; readonly numbers: string[] }[] = [];
  for (const host of hosts) {
    const [number = ""] = (!/^[\d.]+$|:/.test(host) && /\d+$/.exec(host.slice(-9))) || [];
    const prefix = host.slice(0, host.length - number.length);
    const group = groups.at(-1);
    if (number && group?.prefix === prefix && group.numbers[0]) group.numbers.push(number);
    else groups.push({ prefix, numbers: [number] });
  }
  return groups
    .map(
      ({ prefix, numbers }) =>
        prefix + (numbers.length === 1 ? numbers.join("") : `[${formatRanges(numbers)}]`),
    )
    .join(",");
}
