# Three nodes on one machine: docs/operations/containers.md.
name: metroon

x-node: &node
  image: ${METROON_IMAGE:-metroon}
  # With on-failure, a node would stay down after a reboot.
  restart: unless-stopped
  stop_grace_period: 35s
  read_only: true
  tmpfs:
    - /tmp
  cap_drop:
    - ALL
  security_opt:
    - no-new-privileges:true

# Those without a value come from your shell, or from the file .env beside this one.
x-environment: &environment
  METROON_HOSTS: files-1,files-2,files-3
  METROON_ROOT_PASSWORD:
  METROON_ROOT_ACCESS_KEY:
  METROON_ROOT_SECRET_KEY:
  METROON_NAMES:
  METROON_JAVA_OPTS:
  METROON_ARCHIVE_LOCATION:
  METROON_ENCRYPTION_RECIPIENTS:
  AWS_ACCESS_KEY_ID: ${BUCKET_ACCESS_KEY:-}
  AWS_SECRET_ACCESS_KEY: ${BUCKET_SECRET_KEY:-}

services:
  files-1:
    <<: *node
    environment:
      <<: *environment
      METROON_NODE: "1"
    ports:
      - "127.0.0.1:8420:8420"
      - "127.0.0.1:9000:9000"
    volumes:
      - secrets:/etc/metroon
      - files-1:/var/lib/metroon
  files-2:
    <<: *node
    environment:
      <<: *environment
      METROON_NODE: "2"
    ports:
      - "127.0.0.1:8421:8420"
      - "127.0.0.1:9001:9000"
    volumes:
      - secrets:/etc/metroon
      - files-2:/var/lib/metroon
  files-3:
    <<: *node
    environment:
      <<: *environment
      METROON_NODE: "3"
    ports:
      - "127.0.0.1:8422:8420"
      - "127.0.0.1:9002:9000"
    volumes:
      - secrets:/etc/metroon
      - files-3:/var/lib/metroon

volumes:
  secrets:
  files-1:
  files-2:
  files-3:
