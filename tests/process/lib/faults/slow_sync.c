// A disk that is slow: each sync of the process waits for as many milliseconds
// as stand in the file $SLOW_SYNC, while that exists. For LD_PRELOAD.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

static void wait_for_disk(void) {
  const char* path = getenv("SLOW_SYNC");
  FILE* file = path != NULL ? fopen(path, "re") : NULL;
  if (file == NULL)
    return;
  long ms = 0;
  if (fscanf(file, "%ld", &ms) != 1)
    ms = 0;
  fclose(file);
  const struct timespec pause = {ms / 1000, ms % 1000 * 1000000};
  nanosleep(&pause, NULL);
}

typedef int (*sync_call)(int);

int fsync(int fd) {
  wait_for_disk();
  return ((sync_call)dlsym(RTLD_NEXT, "fsync"))(fd);
}

int fdatasync(int fd) {
  wait_for_disk();
  return ((sync_call)dlsym(RTLD_NEXT, "fdatasync"))(fd);
}
