/**
 * Names of jobs, sweeps, pools, workspaces, experiments and health checks. Some become folders, so the first
 * character is no dot.
 */
export const NAME_PATTERN = /^[-\w][-.\w]{0,63}$/;
export const NAME_ALLOWED = '1 to 64 of a to z, A to Z, 0 to 9, "-", "_" and ".", not starting with "."';
