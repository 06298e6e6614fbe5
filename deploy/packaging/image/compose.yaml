# A single Caucus node at http://127.0.0.1:8080. See docs/guides/containers.md.
#
#   docker compose up -d
#   docker compose logs -f    # shows the setup link
services:
  caucus:
    image: localhost/caucus:${CAUCUS_VERSION:-latest}
    restart: unless-stopped
    # Published on loopback only. For remote access, add an HTTPS reverse proxy.
    ports: ["127.0.0.1:8080:8080"]
    environment:
      CAUCUS_CLIENT_URL: ${CAUCUS_CLIENT_URL:-http://127.0.0.1:8080}
      CAUCUS_DATA: /var/lib/caucus/${CAUCUS_FOLDER:-data}
      # On the data volume, so lost with its disk. Prefer s3://BUCKET with a key.
      CAUCUS_BACKUP_TO: /var/lib/caucus/backups
      # The proxy's requests come from the gateway of the container's network.
      # Remove this line if you publish the port to other machines.
      CAUCUS_TRUSTED_PROXY: ${CAUCUS_SUBNET:-172.30.87.0/29}
    volumes: ["caucus:/var/lib/caucus"]
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges]

# A fixed subnet keeps CAUCUS_TRUSTED_PROXY narrow.
networks:
  default:
    ipam:
      # Podman adds this option, and docker-compose 1 rejects a network whose options differ.
      options: { driver: host-local }
      config:
        - subnet: ${CAUCUS_SUBNET:-172.30.87.0/29}

volumes:
  caucus:
