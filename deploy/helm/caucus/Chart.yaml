apiVersion: v2
name: caucus
version: "1.0.0"
description: A cluster of the chat server Caucus. See docs/guides/kubernetes.md.
