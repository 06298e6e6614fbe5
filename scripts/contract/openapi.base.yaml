# The hand-written parts of docs/reference/openapi.yaml: shared components, and endpoints
# whose request or response is not a single JSON object.
openapi: 3.1.0
info:
  title: Caucus REST API
  version: "1"
  license: { name: MIT, identifier: MIT }
  description: |
    The REST API uses the same port as the WebSocket API (`asyncapi.yaml`). Bodies are JSON
    objects of at most 128 KiB, or 8 KiB for logins and unauthenticated requests.

    Clients MUST ignore unknown fields. The server rejects unknown
    fields in requests that modify data. It also rejects `null` in access control fields such as `for`,
    even if the schema allows it for the sake of code generators. Omit such a field instead.

    Any request can return these errors:

    - 403: the request's origin is not allowed, or the caller lacks permission.
    - 404 and 405: the body is JSON (RFC 9457) under `/api/`, and plain text elsewhere. 405 includes an `Allow` header.
    - 429, possibly without a body: too many connections or requests from the caller's IP address.
servers:
  - url: /
    description: Any node in the cluster.
tags:
  - { name: accounts, description: "Users, passwords and tokens." }
  - { name: commands, description: The WebSocket API's commands for backends and other HTTP clients. }
  - { name: files, description: "Resumable uploads (tus 1.0.0), and downloads." }
  - { name: webhooks, description: "Webhook management. Requires an API key with the `service` role, or an operator token. `asyncapi.yaml` describes the requests that a webhook receives." }
  - { name: hooks, description: Incoming webhooks that are compatible with Slack and Mattermost. }
  - { name: operators, description: "Administration. Requires an operator token from `caucus admin token`. Cluster and node endpoints also accept an API key with the `admin` role." }
  - { name: probes, description: Health checks and metrics for load balancers and Prometheus. }
paths:
  /hooks/{token}:
    parameters:
      - { name: token, in: path, required: true, schema: { type: string } }
    post:
      operationId: postToHook
      tags: [hooks]
      summary: Posts a message in Slack's format, and responds with `ok`
      description: Also accepts a form with the same JSON in its `payload` field.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/HookPost" }
      responses:
        "200": { $ref: "#/components/responses/Text" }
        "400": { $ref: "#/components/responses/Problem" }
        "403": { $ref: "#/components/responses/Problem" }
        "404": { $ref: "#/components/responses/Problem" }
        "413": { $ref: "#/components/responses/Problem" }
        "429": { $ref: "#/components/responses/TryAgain" }
        "500": { $ref: "#/components/responses/Problem" }
        "503": { $ref: "#/components/responses/TryAgain" }
        "504": { $ref: "#/components/responses/Problem" }
  /api/v1/uploads:
    options:
      operationId: describeUploads
      tags: [files]
      summary: Returns the supported versions and extensions of the tus upload protocol
      responses:
        "204": { description: "See `Tus-Version`, `Tus-Extension` and `Tus-Max-Size`." }
    post:
      operationId: createUpload
      tags: [files]
      summary: Creates an upload
      security: [{ session: [] }]
      parameters:
        - { $ref: "#/components/parameters/TusResumable" }
        - { $ref: "#/components/parameters/CaucusUser" }
        - { name: Upload-Length, in: header, required: true, schema: { type: integer, minimum: 0 } }
        - name: Upload-Metadata
          in: header
          description: "`conv`, `cid`, `filename` and `filetype` in base64, like `filename YS5wbmc=,conv Zzox`."
          schema: { type: string }
      responses:
        "201": { description: "The upload was created. `Location` is a relative URL that ends with the file id." }
        "400": { $ref: "#/components/responses/Problem" }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Problem" }
        "404": { $ref: "#/components/responses/Problem" }
        "409": { $ref: "#/components/responses/Problem" }
        "412": { $ref: "#/components/responses/Problem" }
        "413": { $ref: "#/components/responses/Problem" }
        "429": { $ref: "#/components/responses/TryAgain" }
        "500": { $ref: "#/components/responses/Problem" }
        "503": { $ref: "#/components/responses/TryAgain" }
        "504": { $ref: "#/components/responses/Problem" }
  /api/v1/uploads/{id}:
    parameters:
      - { name: id, in: path, required: true, schema: { type: string } }
      - { $ref: "#/components/parameters/TusResumable" }
      - { $ref: "#/components/parameters/CaucusUser" }
    head:
      operationId: findUploadOffset
      tags: [files]
      summary: Returns the offset at which to resume an upload
      security: [{ session: [] }]
      responses:
        "200":
          description: The upload exists.
          headers: { Upload-Offset: { $ref: "#/components/headers/Upload-Offset" } }
        "401": { description: The token is missing or invalid. }
        "403": { description: The caller may not act on behalf of this user. }
        "404": { description: The upload does not exist. Create a new upload. }
        "412": { description: "`Tus-Resumable` must be 1.0.0." }
        "423": { description: Try again later. }
    patch:
      operationId: continueUpload
      tags: [files]
      summary: Appends data to an upload
      security: [{ session: [] }]
      parameters:
        - { name: Upload-Offset, in: header, required: true, schema: { type: integer, minimum: 0 } }
      requestBody:
        content: { application/offset+octet-stream: { schema: { type: string, format: binary } } }
      responses:
        "204":
          description: The server received the data.
          headers: { Upload-Offset: { $ref: "#/components/headers/Upload-Offset" } }
        "400": { $ref: "#/components/responses/Problem" }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Problem" }
        "404": { $ref: "#/components/responses/Problem" }
        "409": { $ref: "#/components/responses/Problem" }
        "412": { $ref: "#/components/responses/Problem" }
        "413": { $ref: "#/components/responses/Problem" }
        "415": { $ref: "#/components/responses/Problem" }
        "429": { $ref: "#/components/responses/TryAgain" }
        "500": { $ref: "#/components/responses/Problem" }
        "503": { $ref: "#/components/responses/TryAgain" }
        "504": { $ref: "#/components/responses/Problem" }
    delete:
      operationId: cancelUpload
      tags: [files]
      summary: Cancels an upload
      security: [{ session: [] }]
      responses:
        "204": { description: The upload was cancelled. }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Problem" }
        "404": { $ref: "#/components/responses/Problem" }
        "409": { $ref: "#/components/responses/Problem" }
        "412": { $ref: "#/components/responses/Problem" }
        "429": { $ref: "#/components/responses/TryAgain" }
        "500": { $ref: "#/components/responses/Problem" }
        "503": { $ref: "#/components/responses/TryAgain" }
        "504": { $ref: "#/components/responses/Problem" }
  /api/v1/files/{code}:
    parameters:
      - { name: code, in: path, required: true, description: "The signed download code. `file.link` returns the complete path.", schema: { type: string } }
      - { name: download, in: query, description: Makes browsers save the file instead of displaying it., schema: { type: string } }
    get:
      operationId: downloadFile
      tags: [files]
      summary: Downloads a file
      parameters:
        - { name: Range, in: header, schema: { type: string } }
      responses:
        "200": { description: The file content., content: { "*/*": { schema: { type: string, format: binary } } } }
        "206": { description: The requested byte range., content: { "*/*": { schema: { type: string, format: binary } } } }
        "403": { $ref: "#/components/responses/Problem" }
        "404": { $ref: "#/components/responses/Problem" }
        "409": { $ref: "#/components/responses/Problem" }
        "416": { $ref: "#/components/responses/Problem" }
        "503": { $ref: "#/components/responses/TryAgain" }
    head:
      operationId: describeFile
      tags: [files]
      summary: Returns a file's headers
      responses:
        "200": { description: The file exists. }
        "403": { description: The URL is invalid or has expired. }
        "404": { description: The file no longer exists. }
        "409": { description: The stored file is damaged. }
        "503": { description: Try again later. }
  /api/v1/commands:
    parameters: [{ $ref: "#/components/parameters/CaucusUser" }]
    post:
      operationId: commands
      tags: [commands]
      summary: "Runs a WebSocket API command, or a batch of up to 64"
      security: [{ session: [] }]
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Commands" }
      responses:
        "200":
          description: "The command's response, as on the WebSocket."
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Answers" }
        "400": { $ref: "#/components/responses/Problem" }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Problem" }
        "404": { $ref: "#/components/responses/Problem" }
        "409": { $ref: "#/components/responses/Problem" }
        "410": { $ref: "#/components/responses/Problem" }
        "413": { $ref: "#/components/responses/Problem" }
        "429": { $ref: "#/components/responses/TryAgain" }
        "500": { $ref: "#/components/responses/Problem" }
        "503": { $ref: "#/components/responses/TryAgain" }
        "504": { $ref: "#/components/responses/Problem" }
  /healthz:
    get:
      operationId: healthz
      tags: [probes]
      summary: Liveness probe
      responses:
        "200": { $ref: "#/components/responses/Text" }
  /readyz:
    get:
      operationId: readyz
      tags: [probes]
      summary: Readiness probe, which reports whether this node should receive client traffic
      responses:
        "200": { $ref: "#/components/responses/Text" }
        "503":
          description: "The node is starting, catching up, partitioned, quarantined, draining or stopping, or its disk is stalled."
          headers: { Retry-After: { $ref: "#/components/headers/Retry-After" } }
          content:
            text/plain:
              schema: { type: string }
  /metrics:
    get:
      operationId: metrics
      tags: [probes]
      summary: Returns metrics in the Prometheus text format, version 0.0.4
      description: Also accepts an API key with the `admin` role.
      security: [{ metrics: [] }, { operator: [] }]
      responses:
        "200": { $ref: "#/components/responses/Text" }
        "401": { $ref: "#/components/responses/Unauthorized" }
        "403": { $ref: "#/components/responses/Problem" }
        "503": { $ref: "#/components/responses/TryAgain" }
components:
  securitySchemes:
    session:
      type: http
      scheme: bearer
      bearerFormat: JWT
      description: An access token from `login`, or an API key.
    metrics:
      type: http
      scheme: bearer
      description: The token in `--metrics-token-file`.
    operator:
      type: http
      scheme: bearer
      bearerFormat: JWT
      description: An operator's access token, or a token from `caucus admin token`. Cluster and node endpoints also accept an API key with the `admin` role.
  parameters:
    TusResumable:
      name: Tus-Resumable
      in: header
      required: true
      schema: { type: string, const: 1.0.0 }
    CaucusUser:
      name: Caucus-User
      in: header
      description: The user on whose behalf a service acts, with only that user's permissions. Only services may set this header.
      schema: { $ref: "#/components/schemas/UserId" }
  headers:
    Retry-After:
      description: Seconds to wait before retrying.
      required: true
      schema: { type: integer, minimum: 1 }
    Upload-Offset:
      description: The number of bytes received. Equals the file size only once the file is stored durably.
      required: true
      schema: { type: integer, minimum: 0 }
    WWW-Authenticate:
      required: true
      schema: { type: string, const: Bearer }
  responses:
    Text:
      description: Plain text.
      content:
        text/plain:
          schema: { type: string }
    Problem:
      description: The request was rejected.
      content:
        application/problem+json:
          schema: { $ref: "#/components/schemas/Problem" }
    Unauthorized:
      description: The token or password is missing or invalid.
      headers: { WWW-Authenticate: { $ref: "#/components/headers/WWW-Authenticate" } }
      content:
        application/problem+json:
          schema: { $ref: "#/components/schemas/Problem" }
    TryAgain:
      description: The request was not applied. A later retry may succeed.
      headers: { Retry-After: { $ref: "#/components/headers/Retry-After" } }
      content:
        application/problem+json:
          schema: { $ref: "#/components/schemas/Problem" }
  schemas:
    HookPost:
      type: object
      additionalProperties: true
      properties:
        text: { type: string }
        username: { type: string }
        channel: { description: "If set, it must name the webhook or its group." }
        link_names: { description: "If true or 1, a plain @name in the text is a mention." }
        blocks: { type: array, items: {} }
        attachments: { type: array, items: {} }
    Wait:
      description: "The long-polling timeout in seconds. The server may wait up to one second longer. Values above 30 are treated as 30."
      type: integer
      minimum: 0
    Problem:
      description: An error response in the Problem Details format (RFC 9457).
      type: object
      required: [type, title, status, detail, code]
      properties:
        type: { type: string, const: "about:blank" }
        title: { type: string, minLength: 1, description: The HTTP status text. }
        status: { type: integer, minimum: 400, maximum: 599 }
        detail: { type: string, minLength: 1, description: A human-readable message. The wording may change. }
        re: { $ref: "#/components/schemas/Rid", description: Returned only by `/api/v1/commands`. }
        err: { $ref: "#/components/schemas/Failure", description: Returned only by `/api/v1/commands`. }
        code: { $ref: "#/components/schemas/ErrorCode" }
        reason: { $ref: "#/components/schemas/TokenReason" }
    Commands:
      description: One command, or an array of them.
      oneOf:
        - $ref: "#/components/schemas/Command"
        - type: array
          minItems: 1
          maxItems: 64
          items: { $ref: "#/components/schemas/Command" }
    Answers:
      description: "An array of commands returns an array of responses, in the same order."
      oneOf:
        - $ref: "#/components/schemas/Answer"
        - type: array
          items: { $ref: "#/components/schemas/Answer" }
    Answer:
      description: "The response to one command: `ok` on success or `err` on failure, as in the WebSocket API."
      type: object
      properties:
        re: { $ref: "#/components/schemas/Rid", description: "The command's `rid`, if it had one." }
        ok: { type: object, additionalProperties: true }
        err: { $ref: "#/components/schemas/Failure" }
