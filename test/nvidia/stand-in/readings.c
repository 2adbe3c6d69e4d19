/*
 * Utilization and power. NVIDIA does not document the requests with which NVML asks the kernel module for them. So they
 * are supplied one level higher, at the functions of nvml.h, wherever the real ones answer "not supported".
 */
#include "gpus.h"
#include <dlfcn.h>

enum { OK = 0, NOT_SUPPORTED = 3 };
enum { IDLE_WATTS = 35, LIMIT_WATTS = 250 };

static void *nvml;
static void *(*real_dlsym)(void *, const char *);

static int call(const char *name, void *device, unsigned *result) {
  int (*function)(void *, unsigned *) = real_dlsym(nvml, name);
  return function(device, result);
}

static long fact_of(void *device, const char *name, long otherwise) {
  unsigned minor;
  if (call("nvmlDeviceGetMinorNumber", device, &minor) != OK) return otherwise;
  for (int gpu = 0; gpu < gpu_count(); gpu++)
    if (fact(gpu, "minor", gpu) == minor) return fact(gpu, name, otherwise);
  return otherwise;
}

static int supply(const char *name, void *device, unsigned *result, unsigned value) {
  int status = call(name, device, result);
  if (status != NOT_SUPPORTED) return status;
  *result = value;
  return OK;
}

/* According to nvml.h, a GPU in MIG mode reports none. The second rate is that of the memory. */
static int nvmlDeviceGetUtilizationRates(void *device, unsigned *rates) {
  if (fact_of(device, "mig", 2) == 1) return call(__func__, device, rates);
  rates[1] = fact_of(device, "memory-percent", 0);
  return supply(__func__, device, rates, fact_of(device, "percent", 0));
}

static int nvmlDeviceGetPowerUsage(void *device, unsigned *milliwatts) {
  return supply(__func__, device, milliwatts, 1000 * fact_of(device, "watts", IDLE_WATTS));
}

static int nvmlDeviceGetPowerManagementLimit(void *device, unsigned *milliwatts) {
  return supply(__func__, device, milliwatts, 1000 * LIMIT_WATTS);
}

struct field { unsigned id, scope; int64_t timestamp, latency; int type, status; uint64_t value; };
enum { AVERAGE_POWER = 185, CURRENT_POWER_LIMIT = 190, SCOPE_GPU = 0, TYPE_UNSIGNED = 1 };

/* `nvidia-smi -q` reads the power here. */
static int nvmlDeviceGetFieldValues(void *device, int count, struct field *fields) {
  int (*function)(void *, int, struct field *) = real_dlsym(nvml, __func__);
  int status = function(device, count, fields);
  for (struct field *one = fields; status == OK && one < fields + count; one++) {
    if (one->scope != SCOPE_GPU || (one->id != AVERAGE_POWER && one->id != CURRENT_POWER_LIMIT)) continue;
    int (*get)(void *, unsigned *) = one->id == AVERAGE_POWER ? nvmlDeviceGetPowerUsage : nvmlDeviceGetPowerManagementLimit;
    one->type = TYPE_UNSIGNED;
    one->status = get(device, (unsigned *)&one->value);
  }
  return status;
}

#define REPLACE(function) if (strcmp(name, #function) == 0) return nvml = library, function

/* nvidia-smi finds NVML's functions through this one. RTLD_NEXT depends on the caller, so the last call must be a jump. */
__attribute__((optimize("optimize-sibling-calls"))) void *dlsym(void *library, const char *name) {
  if (!real_dlsym) real_dlsym = dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.2.5");
  REPLACE(nvmlDeviceGetUtilizationRates);
  REPLACE(nvmlDeviceGetPowerUsage);
  REPLACE(nvmlDeviceGetPowerManagementLimit);
  REPLACE(nvmlDeviceGetFieldValues);
  return real_dlsym(library, name);
}
