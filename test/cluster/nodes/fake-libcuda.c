// The CUDA driver calls of `gpumesh pool test`, with the signatures of cuda.h. $GONE and $WRONG name faulty GPUs.
#include <stdlib.h>
#include <string.h>

static int is(const char *fault) { return strcmp(getenv("CUDA_VISIBLE_DEVICES"), getenv(fault)) == 0; }

int cuInit(unsigned flags) { return is("GONE") ? 100 : 0; }
int cuGetErrorName(int code, const char **name) { *name = "CUDA_ERROR_NO_DEVICE"; return 0; }
int cuDeviceGet(int *device, int ordinal) { return 0; }
int cuCtxCreate_v2(void **context, unsigned flags, int device) { return 0; }
int cuModuleLoadData(void **module, const char *image) { *module = strdup(image); return 0; }
int cuModuleGetFunction(void **function, void *module, const char *name) { return strstr(module, name) ? 0 : 500; }
int cuMemAlloc_v2(void **memory, size_t bytes) { *memory = calloc(bytes, 1); return 0; }
int cuMemcpyDtoH_v2(void *host, void *memory, size_t bytes) { memcpy(host, memory, bytes); return 0; }

int cuLaunchKernel(void *function, unsigned gridX, unsigned gridY, unsigned gridZ, unsigned blockX, unsigned blockY,
                   unsigned blockZ, unsigned sharedBytes, void *stream, void **parameters, void **extra) {
  unsigned *out = *(unsigned **)parameters[0];
  for (unsigned i = 0; i < gridX * blockX; i++) out[i] = i * i;
  if (is("WRONG")) out[1000] ^= 1;
  return 0;
}
