apiVersion: v2
name: coordination
description: Members, proxies and backup workers of the coordination platform, with TLS and users
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.30.0-0"
