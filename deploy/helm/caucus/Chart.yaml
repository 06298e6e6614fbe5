apiVersion: v2
name: caucus
version: "1.2.0"
description: A high-availability Caucus chat cluster. See docs/guides/kubernetes.md.
