// An LD_PRELOAD library that shifts the wall clock. The offset in milliseconds
// is the 8-byte integer in the file $WRONG_CLOCK, and may change while the
// process runs.
#define _GNU_SOURCE
#include <sys/mman.h>
#include <sys/time.h>

#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <time.h>

static const volatile int64_t* error_ms;
static int (*real_clock)(clockid_t, struct timespec*);

__attribute__((constructor)) static void begin(void) {
  real_clock
    = (int (*)(clockid_t, struct timespec*))dlsym(RTLD_NEXT, "clock_gettime");
  const char* path = getenv("WRONG_CLOCK");
  const int file = path != NULL ? open(path, O_RDONLY | O_CLOEXEC) : -1;
  void* page
    = file >= 0 ? mmap(NULL, 8, PROT_READ, MAP_SHARED, file, 0) : MAP_FAILED;
  if (page != MAP_FAILED)
    error_ms = page;
}

int clock_gettime(clockid_t which, struct timespec* out) {
  if (real_clock == NULL) // called by another library's constructor
    begin();
  const int result = real_clock(which, out);
  if (result != 0 || error_ms == NULL
      || (which != CLOCK_REALTIME && which != CLOCK_REALTIME_COARSE))
    return result;
  const int64_t ms = *error_ms + out->tv_nsec / 1000000;
  out->tv_nsec = out->tv_nsec % 1000000 + (ms % 1000 + 1000) % 1000 * 1000000;
  out->tv_sec += (ms - (ms % 1000 + 1000) % 1000) / 1000;
  return 0;
}

int gettimeofday(struct timeval* restrict out, void* restrict zone) {
  (void)zone;
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  out->tv_sec = now.tv_sec;
  out->tv_usec = now.tv_nsec / 1000;
  return 0;
}

time_t time(time_t* out) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (out != NULL)
    *out = now.tv_sec;
  return now.tv_sec;
}
