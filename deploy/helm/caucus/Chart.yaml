apiVersion: v2
name: caucus
version: "1.0.0-rc.1"
description: A cluster of the chat server Caucus. See docs/guides/kubernetes.md.
