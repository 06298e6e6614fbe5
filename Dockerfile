# The image of Caucus: the tarball in an empty root.
#
#   docker build -t localhost/caucus .
#
# podman and buildah need `--format docker`, or they drop the health check.

# Any image whose apt offers what Caucus needs. If your network needs a mirror or
# certificates of its own, put them into this image.
ARG BASE_IMAGE=debian:12

# ./dev run and ./dev test use this stage on a system that cannot build Caucus.
FROM $BASE_IMAGE AS tools
WORKDIR /caucus
COPY scripts/lib.sh scripts/
COPY scripts/deps scripts/deps
# CAF_ROOT leaves CAF for later: ./dev keeps it in a volume.
RUN CAF_ROOT=later scripts/deps/install.sh
# Words for install.sh.
ARG MORE_TOOLS=
RUN CAF_ROOT=later scripts/deps/install.sh $MORE_TOOLS

# ./dev package image replaces this stage with a folder, because it has a tarball.
FROM tools AS unpacked
COPY . .
# Git would supply these two. A tarball does not show the address.
RUN DEBEMAIL=nobody@localhost SOURCE_DATE_EPOCH=$(date +%s) ./dev package tarball \
 && mkdir /empty /tarball && tar -xf build/packages/*.tar.xz -C /tarball

FROM scratch
LABEL org.opencontainers.image.title="Caucus" \
      org.opencontainers.image.description="A self-hosted chat server"
COPY --from=unpacked /tarball/* /opt/caucus/
# There is no mkdir. A new volume takes its owner from these folders.
COPY --from=unpacked --chown=65532:65532 /empty /var/lib/caucus
COPY --from=unpacked --chown=65532:65532 /empty /var/lib/caucus/backups
COPY --from=unpacked --chown=65532:65532 /empty /srv/caucus
COPY --from=unpacked --chown=65532:65532 /empty /srv/caucus/files

# TMPDIR: `caucus admin backup verify` needs as much space as the data.
ENV PATH=/opt/caucus/bin \
    LANG=C.UTF-8 \
    TMPDIR=/var/lib/caucus \
    CAUCUS_DATA=/var/lib/caucus/data \
    CAUCUS_LISTEN=0.0.0.0:8080 \
    CAUCUS_INITIAL_REGISTRATION=invite
# A number, so that Kubernetes can see that it is not root.
USER 65532:65532
VOLUME /var/lib/caucus
EXPOSE 8080
HEALTHCHECK --interval=10s --timeout=5s --start-period=2m CMD ["caucus", "admin", "health"]
ENTRYPOINT ["caucusd"]
