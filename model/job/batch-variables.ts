/** The node's own values start a batch script's job, and `batch.sh` then puts the submitter's first. */
const COMBINED: ReadonlySet<string> = new Set(["PATH", "HOME", "PYTHONPATH"]);

/** The name of the secret that holds this variable of a batch script's submitter. */
export function secretOfVariable(name: string): string {
  return COMBINED.has(name) ? `SBATCH_${name}` : name;
}

/** The secrets that would hide this variable. A value such as `$PATH:/more` adds to the submitter's. */
export function listReplacedSecrets(name: string, value = ""): readonly string[] {
  const isAddition = value.includes(`$${name}`) || value.includes(`\${${name}}`);
  return isAddition ? [name] : [name, secretOfVariable(name)];
}
