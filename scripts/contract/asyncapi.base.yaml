# The hand-written parts of docs/reference/asyncapi.yaml.
asyncapi: 3.0.0
info:
  title: Caucus WebSocket API
  version: "1"
  license: { name: MIT }
  description: |
    A client connects to any node over one WebSocket. The other channels describe HTTP requests that
    the server sends to your backend.

    Any release may add fields. Clients MUST ignore unknown fields.
    The server rejects unknown fields in commands that modify data.

    For code generation, the schema `Command` is the union of all commands, and `Event`
    is the union of all events. Their discriminators are `op` and `ev`.

    `maxLength` counts characters, but the server counts UTF-8 bytes, so it rejects
    some strings that these schemas allow. The response to `hello` contains the server's limits.
defaultContentType: application/json
servers:
  node:
    host: 127.0.0.1:8080
    protocol: ws
    description: Any node in the cluster, on the same host and port as the web client.
channels:
  client:
    address: /ws
    title: A client connection
    description: |
      A frame contains one of these messages, or an array of them. A client may batch up to 64 in
      one frame; the server may send any number. A client frame is limited to 64 KiB and
      32 levels of nesting.

      With the subprotocol `caucus.v1.json`, or with none, frames are text. With
      `caucus.v1.cbor` they are binary: the same objects in CBOR (RFC 8949), without
      tags and byte strings.

      Send `hello` within 10 s. The server pings at least every 25 s, and closes the
      connection after two unanswered pings.

      The server may reject the WebSocket handshake:

      - 400: none of the requested subprotocols is supported.
      - 403: the request's origin is not allowed.
      - 429 and 503 with `Retry-After`: your IP address has too many connections, or the
        node is at capacity or shutting down.
    bindings:
      ws: { method: GET }
    # Close codes. `then` is the client's next step: resume (reconnect, then `sync`), login
    # (reconnect with a new token), fresh (reconnect), repair (fix the client bug), stay_away (do
    # not reconnect), none.
    x-close-codes:
      - { code: 1000, then: none, means: goodbye }
      - { code: 1003, then: repair, means: the frame type does not match the subprotocol }
      - { code: 1007, then: repair, means: invalid UTF-8 in a text frame }
      - { code: 1009, then: repair, means: a message larger than 64 KiB }
      - { code: 1011, then: resume, means: internal server error }
      - { code: 4000, then: resume, means: the node is shutting down; wait for the delay given in `goaway` }
      - { code: 4001, then: resume, means: the client read nothing for 60 s or fell too far behind; the client sees code 1006 }
      - { code: 4002, then: resume, means: two unanswered pings }
      - { code: 4003, then: resume, means: the user has too many connections to this node }
      - { code: 4100, then: fresh, means: no `hello` within 10 s }
      - { code: 4101, then: login, means: "the token is invalid, expired or revoked" }
      - { code: 4200, then: stay_away, means: more than 20 frames that were neither JSON nor CBOR }
    # Other codes: 4000-4099: resume, 4100-4199: login, 4200-4299: stay_away. For any other code, or
    # none, reconnect with backoff and jitter, and resume.
    messages: {}
  webhook:
    address: null
    title: A POST request that delivers events to a webhook
    description: Respond with a 2xx status. Otherwise the server redelivers the events.
    messages:
      webhook.events: { $ref: "#/components/messages/webhook.events" }
  check:
    address: null
    title: A POST request to a moderation webhook
    description: Respond with status 200. Otherwise the `on_failure` option of the webhook decides whether the message is stored.
    messages:
      check.request: { $ref: "#/components/messages/check.request" }
      check.answer: { $ref: "#/components/messages/check.answer" }
  push:
    address: null
    title: A POST request to a push device of kind `webhook`
    description: Other kinds of device receive the same JSON through their push service.
    messages:
      push.notification: { $ref: "#/components/messages/push.notification" }
operations:
  events:
    action: send
    channel: { $ref: "#/channels/client" }
    summary: Events that the server pushes to the client
  webhook:
    action: send
    channel: { $ref: "#/channels/webhook" }
  check:
    action: send
    channel: { $ref: "#/channels/check" }
    messages: [{ $ref: "#/channels/check/messages/check.request" }]
    reply:
      channel: { $ref: "#/channels/check" }
      messages: [{ $ref: "#/channels/check/messages/check.answer" }]
  push:
    action: send
    channel: { $ref: "#/channels/push" }
components:
  correlationIds:
    rid: { location: "$message.payload#/rid", description: "The client-chosen request id." }
    re: { location: "$message.payload#/re", description: The request id that the response refers to. }
  messages:
    webhook.events:
      headers: { $ref: "#/components/schemas/WebhookHeaders" }
      payload: { $ref: "#/components/schemas/WebhookEvents" }
    check.request:
      headers: { $ref: "#/components/schemas/WebhookHeaders" }
      payload: { $ref: "#/components/schemas/MessageCheck" }
    check.answer:
      payload: { $ref: "#/components/schemas/CheckAnswer" }
    push.notification:
      headers: { $ref: "#/components/schemas/PushHeaders" }
      payload: { $ref: "#/components/schemas/PushNotification" }
  schemas:
    ErrorReply:
      description: The error response to a failed command.
      type: object
      required: [re, err]
      properties:
        re: { $ref: "#/components/schemas/Rid" }
        err: { $ref: "#/components/schemas/Failure" }
    WebhookHeaders:
      description: The headers defined by the Standard Webhooks specification.
      type: object
      additionalProperties: true
      required: [webhook-id, webhook-timestamp, webhook-signature]
      properties:
        webhook-id: { type: string, minLength: 1 }
        webhook-timestamp: { type: string, pattern: "^[0-9]+$", description: Unix time in seconds. }
        webhook-signature:
          description: One base64-encoded HMAC-SHA256 of `ID.TIMESTAMP.BODY` per signing secret.
          type: string
          pattern: "^v1,[A-Za-z0-9+/]{43}=( v1,[A-Za-z0-9+/]{43}=)*$"
    WebhookEvents:
      type: object
      required: [events]
      properties:
        events:
          description: Stored events from the event feed, without `cursor`.
          type: array
          items:
            anyOf:
              - $ref: "#/components/schemas/TruncatedEvent"
              - $ref: "#/components/schemas/Event"
    TruncatedEvent:
      description: An event that was truncated because it was too large. Object and array fields are omitted.
      type: object
      additionalProperties: true
      required: [ev, truncated]
      properties:
        ev: { type: string }
        truncated: { type: boolean, const: true }
    MessageCheck:
      description: A message submitted for moderation before it is stored.
      type: object
      required: [type, conv, from, body]
      properties:
        type: { type: string, const: message.check }
        conv: { $ref: "#/components/schemas/ConvId" }
        from: { $ref: "#/components/schemas/UserId" }
        body: { $ref: "#/components/schemas/Body" }
        kind:
          description: "Present if `body.text` holds a reaction, or a group's new title, topic and data, instead of a message."
          type: string
          enum: [reaction, settings]
        cid: { $ref: "#/components/schemas/Cid" }
        seq: { $ref: "#/components/schemas/Seq", description: The seq of the edited message. Present only for edits. }
        mentions: { type: array, items: { $ref: "#/components/schemas/UserId" } }
        mentions_all: { $ref: "#/components/schemas/MentionScope" }
        files:
          type: array
          items:
            description: An attached file. Its name, type and size are omitted if the sender cannot attach it.
            type: object
            required: [id]
            properties:
              id: { $ref: "#/components/schemas/FileId" }
              thumbnail: { $ref: "#/components/schemas/FileId" }
              name: { type: string }
              type: { type: string }
              size: { type: integer, minimum: 0 }
        link_preview: { $ref: "#/components/schemas/LinkCard" }
        actions: { type: array, items: { $ref: "#/components/schemas/Action" } }
        reply_to: { $ref: "#/components/schemas/Seq" }
        hook: { type: string, description: The name of the incoming webhook that posted the message. }
    CheckAnswer:
      type: object
      required: [action]
      properties:
        action: { type: string, enum: [allow, refuse, replace] }
        reason: { type: string, description: "For `refuse`, the error message that the sender receives." }
        body: { $ref: "#/components/schemas/Body", description: "For `replace`, the body to store instead of the original." }
    PushHeaders:
      type: object
      additionalProperties: true
      required: [caucus-signature]
      properties:
        caucus-signature:
          description: The Unix time, and the HMAC-SHA256 of `SECONDS.BODY` keyed with the device's `secret`.
          type: string
          pattern: "^t=[0-9]+,v1=[0-9a-f]{64}$"
    PushNotification:
      oneOf:
        - description: A notification about the latest unread message in a conversation. Only messages that match the notification level count.
          type: object
          required: [type, user, conv, kind, seq, reason, from, unread]
          properties:
            type: { type: string, const: message }
            user: { $ref: "#/components/schemas/UserId" }
            conv: { $ref: "#/components/schemas/ConvId" }
            kind: { $ref: "#/components/schemas/Kind" }
            title: { $ref: "#/components/schemas/Title" }
            seq: { $ref: "#/components/schemas/Seq" }
            cause: { $ref: "#/components/schemas/Seq", description: "The seq of the event that triggered the notification. Present if that event ended a streamed message, or was an edit that added a mention." }
            thread: { $ref: "#/components/schemas/Seq" }
            reason: { type: string, enum: [message, thread, mention] }
            from: { type: string }
            from_name: { type: string }
            text: { type: string, description: The message text. Included only in Web Push notifications. }
            mentions:
              description: The display names of the users that `text` mentions.
              type: array
              items:
                type: object
                required: [user, name]
                properties:
                  user: { $ref: "#/components/schemas/UserId" }
                  name: { type: string }
            files:
              description: The attachments of a message without text. Included only in Web Push notifications.
              type: array
              items:
                type: object
                required: [name, type]
                properties:
                  name: { type: string }
                  type: { type: string }
            unread: { type: integer, minimum: 1 }
            badge: { type: integer, minimum: 1, description: "The conversation's unread mentions and thread replies. Present at the level `mentions`, unless equal to `unread`." }
        - description: Dismisses the conversation's notification, because its message was read or deleted.
          type: object
          required: [type, user, conv]
          properties:
            type: { type: string, const: clear }
            user: { $ref: "#/components/schemas/UserId" }
            conv: { $ref: "#/components/schemas/ConvId" }
            badge: { type: integer, minimum: 1, description: "The number of earlier messages that are still unread and match the notification level, if any." }
        - description: Replaces the notification about a message after the device's lease has expired.
          type: object
          required: [type, user]
          properties:
            type: { type: string, const: redacted }
            user: { $ref: "#/components/schemas/UserId" }
        - description: The last notification of a device whose session has expired. Ask the user to log in, then register the device again.
          type: object
          required: [type, user]
          properties:
            type: { type: string, const: login_required }
            user: { $ref: "#/components/schemas/UserId" }
        - description: A test notification sent by `push.test`.
          type: object
          required: [type, user]
          properties:
            type: { type: string, const: test }
            user: { $ref: "#/components/schemas/UserId" }
