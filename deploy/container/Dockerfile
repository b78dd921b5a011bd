# Makes the image from an unpacked distribution as context. The Dockerfile at the top of the sources builds one first.
FROM docker.io/library/eclipse-temurin:25-jre-noble

COPY . /usr/share/metroon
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
