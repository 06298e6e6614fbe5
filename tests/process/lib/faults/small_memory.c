// Makes the machine appear to have TEST_MEMORY_MIB of memory. For LD_PRELOAD.
// A real limit would need the permission to create a cgroup.
#define _GNU_SOURCE
#include <stdlib.h>
#include <unistd.h>

// dlsym could allocate, and allocators call sysconf while they start.
extern long __sysconf(int name);

long sysconf(int name) {
  const char* mib = name == _SC_PHYS_PAGES ? getenv("TEST_MEMORY_MIB") : NULL;
  return mib ? (atol(mib) << 20) / getpagesize() : __sysconf(name);
}
