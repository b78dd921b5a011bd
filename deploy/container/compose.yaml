# Three nodes on one machine. docs/operations/containers.md has the commands before the first start.
name: metroon

x-node: &node
  image: metroon
  # With on-failure, a node would stay down after a reboot.
  restart: unless-stopped
  stop_grace_period: 35s
  environment:
    METROON_S3_PORT: "9000"
  read_only: true
  tmpfs:
    - /tmp
  cap_drop:
    - ALL
  security_opt:
    - no-new-privileges:true
  ulimits:
    nofile: 65536

services:
  files-1:
    <<: *node
    ports:
      - "127.0.0.1:8420:8420"
      - "127.0.0.1:9000:9000"
    volumes:
      - ./metroon/node-1:/etc/metroon:ro
      - files-1:/var/lib/metroon
  files-2:
    <<: *node
    ports:
      - "127.0.0.1:8421:8420"
      - "127.0.0.1:9001:9000"
    volumes:
      - ./metroon/node-2:/etc/metroon:ro
      - files-2:/var/lib/metroon
  files-3:
    <<: *node
    ports:
      - "127.0.0.1:8422:8420"
      - "127.0.0.1:9002:9000"
    volumes:
      - ./metroon/node-3:/etc/metroon:ro
      - files-3:/var/lib/metroon

volumes:
  files-1:
  files-2:
  files-3:
