// The bundler replaces this module: for each file of locales/, it adds the language's tag
// with a function that imports its catalogue. Without the bundler, there is only English.

export const CATALOGUES = {};
