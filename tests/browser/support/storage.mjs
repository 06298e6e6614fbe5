// Inspects the web client's IndexedDB databases.

/** Waits until an IndexedDB database contains `text` or, if `isWanted` is false, until none does. */
export async function waitUntilStored(page, text, isWanted = true) {
  const readAll = async () => {
    const resultOf = request =>
      new Promise(resolve => {
        request.onsuccess = () => resolve(request.result);
      });
    return JSON.stringify(
      await Promise.all(
        (await indexedDB.databases()).map(async ({ name }) =>
          resultOf((await resultOf(indexedDB.open(name))).transaction("records").objectStore("records").getAll()),
        ),
      ),
    );
  };
  while ((await page.evaluate(readAll)).includes(text) !== isWanted)
    await page.evaluate(() => new Promise(requestAnimationFrame));
}
