// Looks into the databases of a page.

/** Waits until the text is in one of the page's databases, or in none. */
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
