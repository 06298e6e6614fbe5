// An LD_PRELOAD library that makes the machine appear to have TEST_MEMORY_MIB
// of memory. A real limit would need permission to create a cgroup.
#define _GNU_SOURCE
#include <stdlib.h>
#include <unistd.h>

// Used instead of dlsym, which may allocate: allocators call sysconf while they
// initialise.
extern long __sysconf(int name);

long sysconf(int name) {
  const char* mib = name == _SC_PHYS_PAGES ? getenv("TEST_MEMORY_MIB") : NULL;
  return mib ? (atol(mib) << 20) / getpagesize() : __sysconf(name);
}
