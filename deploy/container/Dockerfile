# Build it with the unpacked distribution as context: docs/operations/containers.md.
FROM docker.io/library/eclipse-temurin:21-jre-noble

COPY . /usr/share/metroon
RUN ln -s /usr/share/metroon/bin/metroon /usr/bin/metroon \
    && install -d -o 10001 -g 10001 -m 0700 /var/lib/metroon

# For commands inside the container. Those for settings, such as METROON_DISK_HEADROOM_MIB, can be given to "docker run".
ENV METROON_ENDPOINTS=https://localhost:8420 METROON_CA=/etc/metroon/ca.crt

USER 10001:10001
VOLUME /var/lib/metroon
EXPOSE 8420 8520 9000

ENTRYPOINT ["metroon"]
CMD ["node"]
# Healthy while the node has a quorum. It needs no login.
HEALTHCHECK --start-period=60s --interval=60s --timeout=15s \
    CMD ["metroon", "status"]
