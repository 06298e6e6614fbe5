// The smoke test, `./dev check bench`, runs each benchmark with tiny sizes, and ignores its goals.
export const isSmokeTest = Boolean(process.env.CAUCUS_TEST_SMOKE);

/// Returns the size for this run.
export const sized = (normal, smokeTest) => (isSmokeTest ? smokeTest : normal);
