# Build the release first, then run this in the root of the repository:
#   docker build -f distribution/src/docker/Dockerfile -t patchbay:0.1.0 distribution

# Any image with Java 21 or later, glibc, Bash and useradd. Pin it by digest for repeatable builds.
ARG BASE_IMAGE=docker.io/library/eclipse-temurin:25-jre

FROM ${BASE_IMAGE} AS unpack
COPY target/release/patchbay-*.tar.gz /patchbay.tar.gz
# Of docs/ and sdk/, only the files that `patchbay demo` serves are kept.
RUN mkdir /opt/patchbay \
    && tar -xzf /patchbay.tar.gz -C /opt/patchbay --strip-components=1 \
    && rm -r /opt/patchbay/data /opt/patchbay/docs /opt/patchbay/log /opt/patchbay/sdk \
    && tar -xzf /patchbay.tar.gz -C /opt/patchbay --strip-components=1 --wildcards '*/docs/examples/chat/web' '*/sdk/typescript/dist'
COPY src/docker/entrypoint src/docker/healthcheck /opt/patchbay/bin/
RUN chmod 755 /opt/patchbay/bin/*

FROM ${BASE_IMAGE}
LABEL org.opencontainers.image.title="Patchbay" \
      org.opencontainers.image.description="A distributed WAMP router" \
      org.opencontainers.image.licenses="Apache-2.0"

# Group 0 can write the volume too, for platforms that assign an arbitrary user ID.
RUN groupadd --gid 10001 patchbay \
    && useradd --uid 10001 --gid 10001 --no-create-home --home-dir /var/lib/patchbay --shell /usr/sbin/nologin patchbay \
    && install -d -o 10001 -g 0 -m 0770 /var/lib/patchbay \
    && install -d /etc/patchbay \
    && ln -s /opt/patchbay/bin/patchbay /usr/local/bin/patchbay
COPY --from=unpack /opt/patchbay /opt/patchbay
# The class caches are specific to the Java of this image.
RUN patchbay prepare

# The admin listener accepts other hosts for probes and metrics. Logins to it remain restricted to loopback addresses.
ENV PATCHBAY_BASE=/tmp/patchbay \
    PATCHBAY_ADMIN_HOST=0.0.0.0 \
    MALLOC_ARENA_MAX=2

USER 10001:10001
WORKDIR /var/lib/patchbay
VOLUME /var/lib/patchbay

# HTTP and WebSocket, admin, RawSocket, cluster
EXPOSE 18080 18081 18082 18086

HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["/opt/patchbay/bin/healthcheck"]
ENTRYPOINT ["/opt/patchbay/bin/entrypoint"]
CMD ["run"]
