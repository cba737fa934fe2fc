# Three Patchbay nodes with Kafka, Mosquitto, Prometheus and Grafana, for evaluation on one machine. The brokers and
# realm1 accept anonymous clients, so all ports are published on the loopback address only. See docs/guides/docker.md.
name: patchbay

x-patchbay: &patchbay
  image: patchbay:0.1.0
  pull_policy: never
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *patchbay
  mem_limit: 768m
  restart: unless-stopped
  stop_grace_period: 45s
  # The nodes must not wait for each other's health: a new cluster becomes ready only when all seeds are running.
  depends_on:
    certificates: {condition: service_completed_successfully}
  environment:
    PATCHBAY_ADMIN_PASSWORD: ${PATCHBAY_ADMIN_PASSWORD:?choose a password for the user admin}
    PATCHBAY_FEATURES: kafka,mqtt
    PATCHBAY_CLUSTER_HOST: 0.0.0.0
    PATCHBAY_CLUSTER_SEEDS: node1,node2,node3
    PATCHBAY_CFG_CLUSTER__TLS_CERTIFICATE_FILE: /certificates/etc/tls/any-node.crt
    PATCHBAY_CFG_CLUSTER__TLS_KEY_FILE: /certificates/etc/tls/any-node.key
    PATCHBAY_CFG_CLUSTER__TLS_CLIENT_CA_FILE: /certificates/etc/tls/cluster-ca.crt

services:
  # Creates the certificate of the nodes once, and discards the key of the CA.
  certificates:
    <<: *patchbay
    network_mode: none
    healthcheck: {disable: true}
    environment:
      PATCHBAY_BASE: /var/lib/patchbay
    entrypoint: [sh, -ec]
    command:
      - |
        if [ ! -e etc/tls/any-node.crt ]; then
          rm -rf etc
          patchbay cluster ca
          patchbay cluster cert '*'
        fi
        rm -f etc/tls/cluster-ca.key
    volumes: ["certificates:/var/lib/patchbay"]

  node1:
    <<: *node
    hostname: node1
    ports: ["127.0.0.1:18080-18082:18080-18082"]
    volumes: ["node1:/var/lib/patchbay", "certificates:/certificates:ro", "./patchbay:/etc/patchbay:ro"]

  node2:
    <<: *node
    hostname: node2
    ports: ["127.0.0.1:18180-18182:18080-18082"]
    volumes: ["node2:/var/lib/patchbay", "certificates:/certificates:ro", "./patchbay:/etc/patchbay:ro"]

  node3:
    <<: *node
    hostname: node3
    ports: ["127.0.0.1:18280-18282:18080-18082"]
    volumes: ["node3:/var/lib/patchbay", "certificates:/certificates:ro", "./patchbay:/etc/patchbay:ro"]

  kafka:
    image: docker.io/apache/kafka:4.1.0
    restart: unless-stopped
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: INTERNAL://:19092,HOST://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka:19092,HOST://localhost:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
      KAFKA_LOG_DIRS: /var/lib/kafka/data
    ports: ["127.0.0.1:9092:9092"]
    volumes: ["kafka:/var/lib/kafka/data"]

  mosquitto:
    image: docker.io/library/eclipse-mosquitto:2.0
    restart: unless-stopped
    ports: ["127.0.0.1:1883:1883"]
    volumes: ["mosquitto:/mosquitto/data", "./mosquitto.conf:/mosquitto/config/mosquitto.conf:ro"]

  prometheus:
    image: docker.io/prom/prometheus:v3.5.0
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    secrets: [admin-password]
    volumes:
      - prometheus:/prometheus
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../../../docs/examples/prometheus-alerts.yml:/etc/prometheus/patchbay-alerts.yml:ro

  grafana:
    image: docker.io/grafana/grafana:12.1.0
    restart: unless-stopped
    environment:
      GF_SECURITY_ADMIN_PASSWORD: ${PATCHBAY_ADMIN_PASSWORD:?choose a password for the user admin}
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/patchbay.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - grafana:/var/lib/grafana
      - ./grafana-datasource.yml:/etc/grafana/provisioning/datasources/patchbay.yml:ro
      - ./grafana-dashboards.yml:/etc/grafana/provisioning/dashboards/patchbay.yml:ro
      - ../../../docs/examples/grafana-dashboard.json:/etc/grafana/dashboards/patchbay.json:ro

secrets:
  admin-password: {environment: PATCHBAY_ADMIN_PASSWORD}

volumes:
  certificates:
  node1:
  node2:
  node3:
  kafka:
  mosquitto:
  prometheus:
  grafana:
