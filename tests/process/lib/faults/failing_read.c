// An LD_PRELOAD library that fails one read with EIO. The file $FAILING_READ
// holds an inode number and an offset. The next read of that byte fails, and
// deletes that file.
#define _GNU_SOURCE
#include <sys/stat.h>

#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static int must_fail(int fd, size_t size, off_t start) {
  const char* path = getenv("FAILING_READ");
  FILE* knob = path != NULL ? fopen(path, "re") : NULL;
  if (knob == NULL)
    return 0;
  unsigned long inode = 0;
  long offset = 0;
  const int fields = fscanf(knob, "%lu %ld", &inode, &offset);
  fclose(knob);
  struct stat file;
  return fields == 2 && fstat(fd, &file) == 0 && file.st_ino == inode
         && start <= offset && offset < start + (long)size && unlink(path) == 0;
}

ssize_t pread(int fd, void* bytes, size_t size, off_t start) {
  if (must_fail(fd, size, start)) {
    errno = EIO;
    return -1;
  }
  return ((__typeof__(&pread))dlsym(RTLD_NEXT, "pread"))(fd, bytes, size,
                                                         start);
}

ssize_t pread64(int fd, void* bytes, size_t size, off64_t start) {
  return pread(fd, bytes, size, start);
}
