/* Stands in for NVIDIA's library. It has two GPUs. The second has the temperature in the file GPU_FILE, and has fallen
   off the bus if that file is missing. */
#include <stdio.h>
#include <stdlib.h>

enum { SUCCESS = 0, GPU_IS_LOST = 15 };
static char gpus[2];

int nvmlInit_v2(void) { return SUCCESS; }
int nvmlShutdown(void) { return SUCCESS; }
int nvmlSystemGetDriverVersion(char *text, unsigned size) { snprintf(text, size, "550.54.14"); return SUCCESS; }
int nvmlDeviceGetCount_v2(unsigned *count) { *count = 2; return SUCCESS; }
int nvmlDeviceGetHandleByIndex_v2(unsigned index, void **gpu) { *gpu = gpus + index; return SUCCESS; }
int nvmlDeviceGetUtilizationRates(void *gpu, unsigned rates[2]) { rates[0] = 42; return SUCCESS; }

int nvmlDeviceGetTemperature(void *gpu, int sensor, unsigned *degrees) {
    *degrees = 40;
    if (gpu == gpus) return SUCCESS;
    FILE *file = fopen(getenv("GPU_FILE"), "r");
    if (!file) return GPU_IS_LOST;
    fscanf(file, "%u", degrees);
    fclose(file);
    return SUCCESS;
}
