apiVersion: v2
name: caucus
version: "1.3.0-dev"
description: A high-availability Caucus chat cluster. See docs/guides/kubernetes.md.
