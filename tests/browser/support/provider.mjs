// A real OpenID Connect provider: `oidc-provider` with its default settings.

import { once } from "node:events";
import { createServer } from "node:http";
import { createServer as createTlsServer } from "node:https";

import OidcProvider from "oidc-provider";

import { keyPair } from "../../process/lib/keys.mjs";
import { freePort } from "../../process/lib/node.mjs";

export class Provider {
  /** sub -> claims */
  users = new Map();
  /** The number of JWKS requests so far. */
  keyFetches = 0;
  #clients;
  #handle;
  #server;

  constructor(port, tls) {
    this.port = port;
    this.issuer = tls ? `https://127.0.0.1:${port}` : `http://localhost:${port}`;
    this.#server = tls ? createTlsServer(tls) : createServer();
    this.#server.on("request", (request, response) => {
      this.keyFetches += request.url === "/jwks";
      this.#handle(request, response);
    });
  }

  /** Returns a provider that has a port but is not listening yet. `tls` is {cert, key}. */
  static async reserve(tls) {
    return new Provider(await freePort(), tls);
  }

  async start(clients) {
    this.#clients = clients;
    this.rotateKey();
    await once(this.#server.listen(this.port, "127.0.0.1"), "listening");
  }

  /** Signs with a new key from now on, and withdraws the old one. */
  rotateKey() {
    const { privateKey } = keyPair("rsa");
    this.#handle = new OidcProvider(this.issuer, {
      clients: this.#clients,
      jwks: { keys: [privateKey.export({ format: "jwk" })] },
      cookies: { keys: ["only for tests"] },
      claims: { profile: ["name", "preferred_username", "groups"] },
      ttl: { IdToken: 60, AccessToken: 60, Interaction: 600, Session: 600, Grant: 600 },
      findAccount: (_, sub) => ({
        accountId: sub,
        claims: () => ({ sub, ...this.users.get(sub) }),
      }),
    }).callback();
  }

  stop() {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  /** Completes the provider's login and consent forms in a browser. */
  async confirmIn(page, sub) {
    await page.locator("[name=login]").fill(sub);
    await page.locator("[name=password]").fill("any");
    await page.getByRole("button", { name: "Sign-in" }).click();
    await page.getByRole("button", { name: "Continue", exact: true }).click();
  }

  /** Completes the provider's forms without a browser, and returns the final redirect URL. */
  async confirm(url, sub) {
    const cookies = new Map();
    const forms = [{ prompt: "login", login: sub }, { prompt: "consent" }];
    while (url.startsWith(this.issuer)) {
      const response = await fetch(url, {
        redirect: "manual",
        headers: { cookie: [...cookies.values()].join("; ") },
        ...(url.includes("/interaction/") && { method: "POST", body: new URLSearchParams(forms.shift()) }),
      });
      const text = await response.text();
      if (!response.headers.has("location")) throw new Error(`The provider answered ${response.status}: ${text}`);
      for (const cookie of response.headers.getSetCookie()) cookies.set(cookie.split("=")[0], cookie.split(";")[0]);
      url = new URL(response.headers.get("location"), url).href;
    }
    return url;
  }
}
