// An LD_PRELOAD library that makes the machine appear to have TEST_CORES cores.
// A cgroup's CPU quota still applies.
#define _GNU_SOURCE
#include <sched.h>
#include <stdlib.h>

int sched_getaffinity(pid_t pid, size_t size, cpu_set_t* cores) {
  (void)pid;
  const char* count = getenv("TEST_CORES");
  CPU_ZERO_S(size, cores);
  for (int i = 0; i < (count ? atoi(count) : 1); ++i)
    CPU_SET_S(i, size, cores);
  return 0;
}
