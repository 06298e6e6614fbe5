// The smoke test, `./dev check bench`, runs each benchmark with tiny sizes, and ignores its performance targets.
export const isSmokeTest = Boolean(process.env.CAUCUS_TEST_SMOKE);

/// Chooses between a benchmark's normal workload size and the tiny one for the smoke test.
export const sized = (normal, smokeTest) => (isSmokeTest ? smokeTest : normal);
