# A three-node Caucus cluster on one machine, at http://127.0.0.1:8081, 8082 and 8083.
# See docs/guides/containers.md.
#
#   export COMPOSE_FILE=compose.cluster.yaml
#   docker run --rm --entrypoint caucus localhost/caucus admin secret > cluster.secret
#   docker compose up -d
#   docker compose exec n1 caucus admin setup-link --url http://127.0.0.1:8081
x-node: &node
  image: localhost/caucus:${CAUCUS_VERSION:-latest}
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  restart: unless-stopped
  secrets: [cluster]
  command:
    - --cluster-secret-file=/run/secrets/cluster
    - --bootstrap-expect=3
    - --discovery-seed=n1:7600,n2:7600,n3:7600
    - --files=/srv/caucus/files
    - --backup-to=/srv/caucus/backups

services:
  n1:
    <<: *node
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["n1:/var/lib/caucus", "shared:/srv/caucus"]
    environment:
      CAUCUS_CLIENT_URL: http://127.0.0.1:8081

  n2:
    <<: *node
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["n2:/var/lib/caucus", "shared:/srv/caucus"]
    environment:
      CAUCUS_CLIENT_URL: http://127.0.0.1:8082

  n3:
    <<: *node
    ports: ["127.0.0.1:8083:8080"]
    volumes: ["n3:/var/lib/caucus", "shared:/srv/caucus"]
    environment:
      CAUCUS_CLIENT_URL: http://127.0.0.1:8083

secrets:
  cluster:
    file: ./cluster.secret

volumes:
  n1:
  n2:
  n3:
  shared:
