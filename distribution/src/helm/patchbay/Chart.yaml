apiVersion: v2
name: patchbay
description: A cluster of Patchbay WAMP routers
type: application
version: 0.1.0
appVersion: "0.1.0"
kubeVersion: ">=1.25.0-0"
