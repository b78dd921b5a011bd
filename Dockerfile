# Builds Metroon from these sources. The second stage is deploy/container/Dockerfile.
FROM docker.io/library/maven:3.10-eclipse-temurin-25 AS build

COPY . /src
RUN mvn -B -ntp -f /src/pom.xml -Pquick -Darchive.phase=none -pl deploy/distribution -am package

FROM docker.io/library/eclipse-temurin:25-jre-noble

COPY --from=build /src/deploy/distribution/target/metroon /usr/share/metroon
RUN ln -s /usr/share/metroon/bin/metroon /usr/bin/metroon \
    && echo metroon:x:10001:10001::/tmp:/bin/sh >>/etc/passwd \
    && echo metroon:x:10001: >>/etc/group \
    && install -d -o 10001 -g 10001 -m 0700 /var/lib/metroon \
    && seq -f /srv/metroon/%g 12 | xargs install -d -o 10001 -g 10001 \
    && install -d -o 10001 -g 10001 /etc/metroon \
    && metroon --archive-classes

# docs/operations/containers.md has the other variables.
ENV METROON_BOOTSTRAP=true METROON_RUN_DIR=/tmp/metroon HOME=/tmp
ENV METROON_ENDPOINTS=https://localhost:8420 METROON_CA=/etc/metroon/ca.crt

USER 10001:10001
VOLUME /var/lib/metroon
EXPOSE 8420 8520 9000

ENTRYPOINT ["metroon"]
CMD ["node"]
# Healthy while the node has a quorum. "docker inspect" shows the reason if not. An empty node first copies all content.
HEALTHCHECK --start-period=1h --interval=5s --timeout=10s \
    CMD curl -sSk --fail-with-body --noproxy '*' ${METROON_CERT:+--cert "$METROON_CERT" --key "$METROON_KEY"} \
    "$(cat /tmp/metroon/url || echo https://localhost:8420)/health/ready" || exit 1
