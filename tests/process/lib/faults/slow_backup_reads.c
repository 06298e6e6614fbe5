// An LD_PRELOAD library that limits the reads of the thread `backup-source` to
// 250 kB/s, so that a small shard takes as long to back up as a large one.
#define _GNU_SOURCE
#include <sys/prctl.h>
#include <sys/syscall.h>

#include <string.h>
#include <unistd.h>

ssize_t pread(int file, void* buffer, size_t size, off_t offset) {
  const ssize_t count = syscall(SYS_pread64, file, buffer, size, offset);
  char thread[16] = "";
  prctl(PR_GET_NAME, thread);
  if (count > 0 && strcmp(thread, "backup-source") == 0)
    usleep(4 * count);
  return count;
}

ssize_t pread64(int file, void* buffer, size_t size, off_t offset) {
  return pread(file, buffer, size, offset);
}
