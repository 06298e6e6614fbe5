// An LD_PRELOAD library that simulates a slow disk. While the file $SLOW_SYNC
// exists, each sync is delayed by the number of milliseconds in that file.
// While the file $FROZEN_DISK exists, syncs, file writes and statvfs block.
// If $FROZEN_THREAD is set, only the threads with that name block.
// While the file $HANGING_FILES exists, positioned reads and writes, and syncs,
// block for each file whose path contains the text in that file.
#define _GNU_SOURCE
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static void wait_for_thaw(void) {
  const char* only = getenv("FROZEN_THREAD");
  char name[16];
  if (only != NULL && prctl(PR_GET_NAME, name) == 0 && strcmp(name, only) != 0)
    return;
  const char* path = getenv("FROZEN_DISK");
  const int saved = errno;
  while (path != NULL && access(path, F_OK) == 0)
    usleep(20000);
  errno = saved;
}

static void wait_if_hanging(int fd) {
  const char* knob = getenv("HANGING_FILES");
  const int saved = errno;
  FILE* file = knob != NULL ? fopen(knob, "re") : NULL;
  if (file != NULL) {
    char part[256], link[64], path[4096] = {0};
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    const int hangs = fgets(part, sizeof part, file) != NULL
                      && readlink(link, path, sizeof path - 1) > 0
                      && strstr(path, part) != NULL;
    fclose(file);
    while (hangs && access(knob, F_OK) == 0)
      usleep(20000);
  }
  errno = saved;
}

#define HANGS(name, buffer)                                                    \
  ssize_t name(int fd, buffer bytes, size_t size, off64_t offset) {            \
    wait_if_hanging(fd);                                                       \
    static __thread __typeof__(&name) next;                                    \
    if (next == NULL)                                                          \
      next = (__typeof__(&name))dlsym(RTLD_NEXT, #name);                       \
    return next(fd, bytes, size, offset);                                      \
  }

HANGS(pread, void*)
HANGS(pread64, void*)
HANGS(pwrite64, const void*)

static void wait_for_disk(int fd) {
  wait_if_hanging(fd);
  wait_for_thaw();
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
  wait_for_disk(fd);
  return ((sync_call)dlsym(RTLD_NEXT, "fsync"))(fd);
}

int fdatasync(int fd) {
  wait_for_disk(fd);
  return ((sync_call)dlsym(RTLD_NEXT, "fdatasync"))(fd);
}

ssize_t write(int fd, const void* bytes, size_t size) {
  struct stat file;
  if (fstat(fd, &file) == 0 && S_ISREG(file.st_mode))
    wait_for_thaw();
  // Cached, because calling dlsym for every write is slow.
  static __thread __typeof__(&write) next;
  if (next == NULL)
    next = (__typeof__(&write))dlsym(RTLD_NEXT, "write");
  return next(fd, bytes, size);
}

int statvfs(const char* path, struct statvfs* out) {
  wait_for_thaw();
  return ((__typeof__(&statvfs))dlsym(RTLD_NEXT, "statvfs"))(path, out);
}

int statvfs64(const char* path, struct statvfs64* out) {
  wait_for_thaw();
  return ((__typeof__(&statvfs64))dlsym(RTLD_NEXT, "statvfs64"))(path, out);
}
