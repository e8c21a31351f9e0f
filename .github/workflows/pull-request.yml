name: Pull request

on: pull_request

permissions:
  contents: read

concurrency:
  group: pull-request-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-latest
    # The tests install Debian's packages and create network namespaces, so they run as root in a container.
    container:
      image: node:26-bookworm
      options: --init --privileged
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          # The tests unpack the code of each release.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/set-up
        with:
          shard: pull-request
      - run: .ci/run
        env:
          CI_BASE: ${{ github.event.pull_request.base.sha }}
