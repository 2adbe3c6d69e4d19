// Needs: root, network namespaces, mpi, storage servers, docker, shared data
import { testRecipes } from "./recipes-suite.ts";

testRecipes(/./);
