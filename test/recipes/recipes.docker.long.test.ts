// Needs: root, network namespaces, mpi, storage servers, docker, shared data
import { testRecipes } from "./recipes-suite.ts";

// They use most of what Batch AI had. The others run in a suite of their own.
testRecipes(/CNTK-GPU-BrainScript\/|CNTK-GPU-Python-Distributed|TensorFlow-GPU-Distributed/);
