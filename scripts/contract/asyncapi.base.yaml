# The parts of docs/reference/asyncapi.yaml that no declaration gives.
asyncapi: 3.0.0
info:
  title: Caucus, the client protocol
  version: "1"
  license: { name: MIT }
  description: |
    A client talks to a node over one WebSocket. The other channels are requests that
    a node sends to back ends.

    Any release may add fields. Clients MUST ignore fields that they do not know.
    The node refuses unknown fields in commands that change something.

    Programs that generate types find all commands in the schema `Command`, and all
    events in `Event`. The value of `op` or `ev` says which one it is.

    `maxLength` counts characters, but the node counts bytes of UTF-8. So it refuses
    some texts that fit here. `hello` tells clients the limits that they need.
defaultContentType: application/json
servers:
  node:
    host: 127.0.0.1:8080
    protocol: ws
    description: Any node of the cluster, at the address of its page.
channels:
  client:
    address: /ws
    title: One session of one device
    description: |
      A frame is one of these messages, or an array of them. A client may send 64 in
      one frame; the node may send any number. A client's frame has at most 64 KiB and
      is nested at most 32 levels deep.

      With the subprotocol `caucus.v1.json`, or with none, frames are text. With
      `caucus.v1.cbor` they are binary: the same objects in CBOR (RFC 8949), without
      tags and byte strings.

      Send `hello` within 10 s. The node pings at least every 25 s, and closes the
      session after two unanswered pings.

      The node may refuse the WebSocket:

      - 400: it knows none of the subprotocols.
      - 403: the request comes from another site's page.
      - 429 and 503 with `Retry-After`: your address has too many connections, or the
        node is full or stopping.
    bindings:
      ws: { method: GET }
    # Why a WebSocket ends. `then`: resume (reconnect, then `sync`), login
    # (reconnect with a new token), fresh (reconnect), repair (the client is
    # wrong), stay_away, none.
    x-close-codes:
      - { code: 1000, then: none, means: goodbye }
      - { code: 1003, then: repair, means: a frame of the other subprotocol }
      - { code: 1007, then: repair, means: text that is not UTF-8 }
      - { code: 1009, then: repair, means: a message above 64 KiB }
      - { code: 1011, then: resume, means: an error in the node }
      - { code: 4000, then: resume, means: the node stops; wait for the delay of `goaway` }
      - { code: 4001, then: resume, means: the client read nothing for 60 s or lacks too much; it sees 1006 }
      - { code: 4002, then: resume, means: two pings without an answer }
      - { code: 4003, then: resume, means: the user has too many connections to this node }
      - { code: 4100, then: fresh, means: no `hello` within 10 s }
      - { code: 4101, then: login, means: "the token is wrong, expired or revoked" }
      - { code: 4200, then: stay_away, means: more than 20 frames that were neither JSON nor CBOR }
    # Of 4000-4099: resume, 4100-4199: login, 4200-4299: stay away. Any other
    # end, or none at all: reconnect with growing, jittered delays, and resume.
    messages: {}
  webhook:
    address: null
    title: A POST to the `url` of a webhook
    description: Answer with a status from 200 to 299. Otherwise the events come again.
    messages:
      webhook.events: { $ref: "#/components/messages/webhook.events" }
  check:
    address: null
    title: A POST to the `url` of a check
    description: Answer with the status 200. Otherwise the node follows `on_failure`.
    messages:
      check.request: { $ref: "#/components/messages/check.request" }
      check.answer: { $ref: "#/components/messages/check.answer" }
  push:
    address: null
    title: A POST to the `url` of a device of the kind `webhook`
    description: The other kinds of devices get the same JSON through their push service.
    messages:
      push.notification: { $ref: "#/components/messages/push.notification" }
operations:
  events:
    action: send
    channel: { $ref: "#/channels/client" }
    summary: Everything that the node tells without being asked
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
    rid: { location: "$message.payload#/rid", description: "The client's own number of the command." }
    re: { location: "$message.payload#/re", description: The same number in the answer. }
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
      description: A frame that says why a command was refused.
      type: object
      required: [re, err]
      properties:
        re: { $ref: "#/components/schemas/Rid" }
        err: { $ref: "#/components/schemas/Failure" }
    WebhookHeaders:
      description: As in the Standard Webhooks specification.
      type: object
      additionalProperties: true
      required: [webhook-id, webhook-timestamp, webhook-signature]
      properties:
        webhook-id: { type: string, minLength: 1 }
        webhook-timestamp: { type: string, pattern: "^[0-9]+$", description: Seconds since 1970. }
        webhook-signature:
          description: For each secret, the HMAC-SHA256 of `ID.TIMESTAMP.BODY` in base64.
          type: string
          pattern: "^v1,[A-Za-z0-9+/]{43}=( v1,[A-Za-z0-9+/]{43}=)*$"
    WebhookEvents:
      type: object
      required: [events]
      properties:
        events:
          description: The stored events of the feed, without `cursor`.
          type: array
          items:
            anyOf:
              - $ref: "#/components/schemas/TruncatedEvent"
              - $ref: "#/components/schemas/Event"
    TruncatedEvent:
      description: An event that was too large. It has all its fields except objects and lists.
      type: object
      additionalProperties: true
      required: [ev, truncated]
      properties:
        ev: { type: string }
        truncated: { type: boolean, const: true }
    MessageCheck:
      description: A message that is not stored yet.
      type: object
      required: [type, conv, from, body]
      properties:
        type: { type: string, const: message.check }
        conv: { $ref: "#/components/schemas/ConvId" }
        from: { $ref: "#/components/schemas/UserId" }
        body: { $ref: "#/components/schemas/Body" }
        kind:
          description: "`body.text` is not a message, but a reaction, or a group's new title, topic and data."
          type: string
          enum: [reaction, settings]
        cid: { $ref: "#/components/schemas/Cid" }
        seq: { $ref: "#/components/schemas/Seq", description: The request is about an edit of this message. }
        mentions: { type: array, items: { $ref: "#/components/schemas/UserId" } }
        mentions_all: { $ref: "#/components/schemas/MentionScope" }
        files:
          type: array
          items:
            description: A file that the sender cannot attach has no name, type and size.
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
        hook: { type: string, description: The name under which an incoming hook posts. }
    CheckAnswer:
      type: object
      required: [action]
      properties:
        action: { type: string, enum: [allow, refuse, replace] }
        reason: { type: string, description: "With `refuse`: the `text` of the sender's error." }
        body: { $ref: "#/components/schemas/Body", description: "With `replace`: the node stores this instead." }
    PushHeaders:
      type: object
      additionalProperties: true
      required: [caucus-signature]
      properties:
        caucus-signature:
          description: The time, and the HMAC-SHA256 of `SECONDS.BODY` with the device's `secret`.
          type: string
          pattern: "^t=[0-9]+,v1=[0-9a-f]{64}$"
    PushNotification:
      oneOf:
        - description: The newest unread message of a conversation that is meant for the user.
          type: object
          required: [type, user, conv, kind, seq, reason, from, unread]
          properties:
            type: { type: string, const: message }
            user: { $ref: "#/components/schemas/UserId" }
            conv: { $ref: "#/components/schemas/ConvId" }
            kind: { $ref: "#/components/schemas/Kind" }
            title: { $ref: "#/components/schemas/Title" }
            seq: { $ref: "#/components/schemas/Seq" }
            cause: { $ref: "#/components/schemas/Seq", description: "A close, or an edit that adds a mention." }
            thread: { $ref: "#/components/schemas/Seq" }
            reason: { type: string, enum: [message, thread, mention] }
            from: { type: string }
            from_name: { type: string }
            text: { type: string, description: Only in Web Push. }
            unread: { type: integer, minimum: 1 }
        - description: The user has read the conversation.
          type: object
          required: [type, user, conv]
          properties:
            type: { type: string, const: clear }
            user: { $ref: "#/components/schemas/UserId" }
            conv: { $ref: "#/components/schemas/ConvId" }
        - description: From `push.test`.
          type: object
          required: [type, user]
          properties:
            type: { type: string, const: test }
            user: { $ref: "#/components/schemas/UserId" }
