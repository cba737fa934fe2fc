# Builds docs/ as a searchable site. Needs the packages mkdocs and mkdocs-material.
# Preview: mkdocs serve -f distribution/mkdocs.yml
site_name: Patchbay
site_description: Documentation of Patchbay, a distributed WAMP router
site_dir: target/docs-site
strict: true

theme:
  name: material
  font: false
  features:
    - navigation.tabs
    - navigation.sections
    - search.highlight

extra_css:
  - site.css

plugins:
  # Also finds the parts of keys, URIs and paths.
  - search:
      separator: '[\s\-./]+'

markdown_extensions:
  - toc:
      permalink: true
      toc_depth: 3
  # Allows code blocks in list items.
  - pymdownx.superfences

nav:
  - Home: README.md
  - Getting started:
      - Quick start: getting-started/quick-start.md
      - Installation: getting-started/installation.md
      - Tutorial: getting-started/tutorial.md
  - Guides:
      - Security:
          - Realms and access control: guides/realms.md
          - Authentication: guides/authentication.md
          - TLS: guides/tls.md
          - Outbound connections: guides/outbound.md
          - Quotas: guides/quotas.md
      - Applications:
          - Building an application: guides/applications.md
          - Rooms: guides/rooms.md
          - Contracts: guides/contracts.md
          - Model Context Protocol: guides/mcp.md
          - Resuming after a disconnect: guides/resuming.md
          - Testing with a router: guides/testing.md
      - HTTP and REST:
          - HTTP listeners: guides/http.md
          - REST API gateway: guides/gateway.md
          - OAuth 2 and OpenID Connect: guides/gateway-security.md
          - RPC gateway: guides/rpc-gateway.md
      - Brokers and other routers:
          - Bridges: guides/bridges.md
          - Kafka: guides/kafka.md
          - MQTT: guides/mqtt.md
          - Converters: guides/converters.md
          - Relays: guides/relay.md
      - Production:
          - Production checklist: guides/production-checklist.md
          - Sizing: guides/sizing.md
          - Debian package: guides/debian.md
          - Docker and Compose: guides/docker.md
          - Kubernetes: guides/kubernetes.md
          - Clustering: guides/clustering.md
          - Reverse proxies: guides/reverse-proxies.md
      - Operations:
          - Web console: guides/console.md
          - Observability: guides/observability.md
          - Backup and upgrade: guides/backup-and-upgrade.md
          - Plug-ins: guides/plugins.md
          - Updating system bundles: guides/updating-system-bundles.md
          - Troubleshooting: guides/troubleshooting.md
      - Plug-in development:
          - Writing a plug-in: guides/writing-a-plugin.md
          - Writing a connector: guides/writing-a-connector.md
          - Writing an authentication method: guides/writing-an-auth-method.md
          - Writing an interceptor: guides/interceptors.md
          - Writing a serializer: guides/writing-a-serializer.md
      - Migration:
          - Migrating from Bondy: guides/migrating-from-bondy.md
          - Migrating from Crossbar.io: guides/migrating-from-crossbar.md
  - Concepts:
      - Introduction to WAMP: concepts/wamp.md
      - Glossary: concepts/glossary.md
      - Guarantees: concepts/guarantees.md
      - Security: concepts/security.md
      - Memory budgets: concepts/memory.md
      - Replication: concepts/replication.md
  - Reference:
      - Administration:
          - Configuration: reference/configuration.md
          - Command line: reference/cli.md
          - Admin API: reference/admin-api.md
          - Management procedures: reference/management.md
          - Realms and grants: reference/realms.md
          - Authentication rules: reference/authentication.md
          - Metrics: reference/metrics.md
          - Limits: reference/limits.md
          - Expressions: reference/expressions.md
          - API specifications: reference/gateway.md
          - Relay settings and forwarding: reference/relay.md
          - Bridge failures: reference/bridge-failures.md
          - Links and mappings: reference/bridges.md
          - Connectors and converters: reference/connectors.md
          - Cluster behavior: reference/clustering.md
          - What has been tested: reference/tested.md
      - WAMP:
          - WAMP compliance: reference/wamp-compliance.md
          - Meta API: reference/meta-api.md
          - WAMP over HTTP: reference/http-transports.md
          - Shared registrations: reference/shared-registration.md
          - Sharded subscriptions: reference/sharded-subscription.md
          - Event history: reference/event-history.md
          - Presence: reference/presence.md
          - Testaments: reference/testaments.md
          - Payload passthru mode: reference/payload-passthru.md
