// The bundler replaces this stub with a map from language tag to a function that imports that language's catalogue from
// locales/. Unbundled, the web client is English only.

export const CATALOGUES = {};
/** The strings that only the admin tabs use. They are not part of the initial load. */
export const ADMIN_CATALOGUES = {};
