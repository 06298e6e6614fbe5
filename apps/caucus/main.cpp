// Entry point of the `caucus` CLI. See app.hpp.
#include "apps/caucus/app.hpp"

int main(int argc, char** argv) {
  return caucus::cli::run(argc, argv);
}
