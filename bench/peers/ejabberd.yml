# A minimal ejabberd: one group chat over WebSocket, with anonymous logins.
# bench/peers/servers.sh substitutes @port@.
hosts: [localhost]
loglevel: warning
auth_method: anonymous
anonymous_protocol: sasl_anon
allow_multiple_connections: true
listen:
  - port: @port@
    ip: "127.0.0.1"
    module: ejabberd_http
    backlog: 1024 # many clients connect at once
    request_handlers:
      /websocket: ejabberd_http_ws
acl:
  local:
    user_regexp: ""
access_rules:
  everybody:
    allow: all
modules:
  mod_muc:
    access: everybody
    access_create: everybody
    max_users: 5000
    max_user_conferences: 10
    min_message_interval: 0
    min_presence_interval: 0
    history_size: 0
    default_room_options:
      persistent: false
      logging: false
      mam: false
      # Otherwise each join is broadcast to all members, and 1,000 clients
      # take over a minute to join.
      presence_broadcast: []
      max_users: 5000
