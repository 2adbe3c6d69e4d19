/* Mixes a number over all ranks. A step takes a second, unless the file /srv/hurry exists. */
#include <mpi.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

int main(int count, char **words) {
  int rank;
  unsigned long state[2] = {0, 1};
  MPI_Init(&count, &words);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  setlinebuf(stdout);
  FILE *file = rank == 0 ? fopen("out/state", "r") : NULL;
  if (file != NULL && fread(state, sizeof state, 1, file) != 1) return 1;
  MPI_Bcast(state, 2, MPI_UNSIGNED_LONG, 0, MPI_COMM_WORLD);
  if (rank == 0) printf("starts at step %lu\n", state[0]);
  while (state[0]++ < 1000) {
    if (access("/srv/hurry", F_OK) != 0) sleep(1);
    unsigned long own = state[1] * (31 + rank) + state[0];
    MPI_Allreduce(&own, &state[1], 1, MPI_UNSIGNED_LONG, MPI_SUM, MPI_COMM_WORLD);
    if (state[0] % 10 != 0 || rank != 0) continue;
    mkdir("out", 0777);
    file = fopen("state.new", "w");
    if (fwrite(state, sizeof state, 1, file) != 1 || fclose(file) != 0) return 1;
    rename("state.new", "out/state");
    printf("saved step %lu\n", state[0]);
  }
  if (rank == 0) printf("result %lx\n", state[1]);
  MPI_Finalize();
  return 0;
}
