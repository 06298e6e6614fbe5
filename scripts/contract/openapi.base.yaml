# The parts of docs/reference/openapi.yaml that no declaration gives: the requests that
# are not one JSON object in and one out, and what all requests share.
openapi: 3.1.0
info:
  title: Caucus over HTTP
  version: "1"
  license: { name: MIT, identifier: MIT }
  description: |
    HTTP uses the same port as the WebSocket of `asyncapi.yaml`. Bodies are JSON
    objects of at most 128 KiB, or 8 KiB for logins and without a token.

    Clients MUST ignore fields that they do not know. The node refuses unknown
    fields in requests that change something.

    Answers that any request may get:

    - 403: the request comes from another site's page, or the caller may not do that.
    - 404 and 405: problem documents under `/api/`, plain text elsewhere. 405 has `Allow`.
    - 429, perhaps without a body: the caller's address has too many connections or requests.
servers:
  - url: /
    description: Any node of the cluster.
tags:
  - { name: accounts, description: "Users, passwords and tokens." }
  - { name: commands, description: Commands of `asyncapi.yaml` for back ends and other programs without a WebSocket. }
  - { name: files, description: "Uploads by tus 1.0.0, and downloads." }
  - { name: webhooks, description: "These need a service key, or an operator's token. `asyncapi.yaml` has the requests that a webhook gets." }
  - { name: hooks, description: For tools that post to Slack or Mattermost. }
  - { name: operators, description: "These need an operator's token, from `caucus admin token`. Those about the cluster and its nodes also take an admin's key." }
  - { name: probes, description: For load balancers and Prometheus. }
paths:
  /hooks/{token}:
    parameters:
      - { name: token, in: path, required: true, schema: { type: string } }
    post:
      operationId: postToHook
      tags: [hooks]
      summary: Posts a message in Slack's format, and answers `ok`
      description: It also takes a form whose field `payload` has the same JSON.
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
      summary: Says what the node knows of tus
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
        "201": { description: "`Location` is relative, and ends with the file's id." }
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
      summary: Says where to continue
      security: [{ session: [] }]
      responses:
        "200":
          description: The upload exists.
          headers: { Upload-Offset: { $ref: "#/components/headers/Upload-Offset" } }
        "401": { description: The token is missing or wrong. }
        "403": { description: The caller may not act for this user. }
        "404": { description: Create a new upload. }
        "412": { description: "`Tus-Resumable` is wrong." }
        "423": { description: Try again later. }
    patch:
      operationId: continueUpload
      tags: [files]
      summary: Appends bytes
      security: [{ session: [] }]
      parameters:
        - { name: Upload-Offset, in: header, required: true, schema: { type: integer, minimum: 0 } }
      requestBody:
        content: { application/offset+octet-stream: { schema: { type: string, format: binary } } }
      responses:
        "204":
          description: The node has the bytes.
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
        "204": { description: It is cancelled. }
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
      - { name: code, in: path, required: true, description: "`file.link` gives the whole path.", schema: { type: string } }
      - { name: download, in: query, description: Makes browsers save the file., schema: { type: string } }
    get:
      operationId: downloadFile
      tags: [files]
      summary: Reads a file
      parameters:
        - { name: Range, in: header, schema: { type: string } }
      responses:
        "200": { description: The file., content: { "*/*": { schema: { type: string, format: binary } } } }
        "206": { description: The range., content: { "*/*": { schema: { type: string, format: binary } } } }
        "403": { $ref: "#/components/responses/Problem" }
        "404": { $ref: "#/components/responses/Problem" }
        "416": { $ref: "#/components/responses/Problem" }
        "503": { $ref: "#/components/responses/TryAgain" }
    head:
      operationId: describeFile
      tags: [files]
      summary: Gives the headers of a file
      responses:
        "200": { description: The file exists. }
        "403": { description: The address is wrong or has expired. }
        "404": { description: The file is gone. }
        "503": { description: Try again later. }
  /api/v1/commands:
    parameters: [{ $ref: "#/components/parameters/CaucusUser" }]
    post:
      operationId: commands
      tags: [commands]
      summary: "Runs a command of the WebSocket, or up to 64 of them"
      security: [{ session: [] }]
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Commands" }
      responses:
        "200":
          description: "The same as the command's answer."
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
      summary: The process answers
      responses:
        "200": { $ref: "#/components/responses/Text" }
  /readyz:
    get:
      operationId: readyz
      tags: [probes]
      summary: Whether this node should get clients
      responses:
        "200": { $ref: "#/components/responses/Text" }
        "503":
          description: "The node is starting, catching up, cut off, quarantined, draining or stopping, or its disk is stalled."
          headers: { Retry-After: { $ref: "#/components/headers/Retry-After" } }
          content:
            text/plain:
              schema: { type: string }
  /metrics:
    get:
      operationId: metrics
      tags: [probes]
      summary: Prometheus text, version 0.0.4
      description: A key with the role `admin` may read it too.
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
      description: The token of `login`, or the key of a program.
    metrics:
      type: http
      scheme: bearer
      description: The token in `--metrics-token-file`.
    operator:
      type: http
      scheme: bearer
      bearerFormat: JWT
      description: The login of an operator, or a token from `caucus admin token`. For the cluster and its nodes also a key with the role `admin`.
  parameters:
    TusResumable:
      name: Tus-Resumable
      in: header
      required: true
      schema: { type: string, const: 1.0.0 }
    CaucusUser:
      name: Caucus-User
      in: header
      description: For whom a service acts, with this user's rights and no more. Others may not use it.
      schema: { $ref: "#/components/schemas/UserId" }
  headers:
    Retry-After:
      description: Seconds.
      required: true
      schema: { type: integer, minimum: 1 }
    Upload-Offset:
      description: Bytes so far. It is the file's size only when the file is durable.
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
      description: Why it was refused.
      content:
        application/problem+json:
          schema: { $ref: "#/components/schemas/Problem" }
    Unauthorized:
      description: The token or password is missing or wrong.
      headers: { WWW-Authenticate: { $ref: "#/components/headers/WWW-Authenticate" } }
      content:
        application/problem+json:
          schema: { $ref: "#/components/schemas/Problem" }
    TryAgain:
      description: Nothing was done. The same request may succeed later.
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
        blocks: { type: array, items: {} }
        attachments: { type: array, items: {} }
    Wait:
      description: "How many seconds to wait for changes, plus up to one more. Values above 30 count as 30."
      type: integer
      minimum: 0
    Problem:
      description: A problem document (RFC 9457).
      type: object
      required: [type, title, status, detail, code]
      properties:
        type: { type: string, const: "about:blank" }
        title: { type: string, minLength: 1, description: The meaning of the status. }
        status: { type: integer, minimum: 400, maximum: 599 }
        detail: { type: string, minLength: 1, description: For people. }
        re: { $ref: "#/components/schemas/Rid", description: Only from `/api/v1/commands`. }
        err: { $ref: "#/components/schemas/Failure", description: Only from `/api/v1/commands`. }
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
      description: "An array of commands gets an array of answers, in the same order."
      oneOf:
        - $ref: "#/components/schemas/Answer"
        - type: array
          items: { $ref: "#/components/schemas/Answer" }
    Answer:
      description: "`ok` or `err`, as on the WebSocket."
      type: object
      properties:
        re: { $ref: "#/components/schemas/Rid", description: "The command's `rid`, if it had one." }
        ok: { type: object, additionalProperties: true }
        err: { $ref: "#/components/schemas/Failure" }
