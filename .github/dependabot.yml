# Keeps the pinned actions and the web client's libraries current. Libraries from Debian are checked
# when the packages are built (deploy/packaging/pending_updates.py).
version: 2
updates:
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ["*"]
  - package-ecosystem: npm
    directory: /web
    schedule:
      interval: weekly
    groups:
      web-client:
        patterns: ["*"]
