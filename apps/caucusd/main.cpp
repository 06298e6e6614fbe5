// The `main` of caucusd. This file is outside the unity build, so it avoids
// CAF's headers.
#include "apps/caucusd/app.hpp"

int main(int argc, char** argv) {
  return caucus::node::run(argc, argv);
}
