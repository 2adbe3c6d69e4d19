version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    groups:
      # The archives carry these two. They must have the same version.
      node:
        patterns: ["node-linux-*"]
      libraries:
        patterns: ["*"]
        exclude-patterns: ["node-linux-*"]
        update-types: [minor, patch]
    ignore:
      - dependency-name: "node-linux-*"
        update-types: ["version-update:semver-major"]
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]
  - package-ecosystem: npm
    directory: /site
    schedule:
      interval: weekly
    groups:
      site:
        patterns: ["*"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
