apiVersion: v2
name: caucus
version: "1.1.0-dev"
description: A cluster of the chat server Caucus. See docs/guides/kubernetes.md.
