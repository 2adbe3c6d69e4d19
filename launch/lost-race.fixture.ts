/**
 * Open MPI 4 puts the remote shell into a process group both in the parent and in the child, and warns if the child was
 * first and has already begun its program. Nothing is wrong then.
 */
export const LOST_RACE =
  /^.* plm:rsh: Warning: setpgid\(\d+,\d+\) failed in parent with errno=Permission denied.*\n/gm;
