# One command on the first of two nodes; it may call mpirun itself, which finds its hosts by the environment.
name: custom-toolkit
nodeCount: 2
slotsPerNode: 1
environmentVariables:
  GREETING: hello
outputDirectories:
  - id: REPORT
    pathPrefix: $AZ_BATCHAI_JOB_TEMP
customToolkitSettings:
  commandLine: |
    set -e
    echo "$GREETING from $GPUMESH_NODE, the first of $GPUMESH_NODES" | tee "$AZ_BATCHAI_OUTPUT_REPORT/report.txt"
    cat "$AZ_BATCHAI_MPI_HOST_FILE"
