name: Nightly

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  plan:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    outputs:
      shards: ${{ steps.list.outputs.shards }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version-file: .node-version
      - id: list
        shell: bash
        run: |
          shards=$(npm run --silent verify -- --status | jq -Rnc '[inputs | capture("^(?<name>\\S+) \\(about ").name]')
          echo "shards=$shards" >> "$GITHUB_OUTPUT"

  shard:
    needs: plan
    # `thirty-servers` needs 15 GB of memory. This runner has 16 GB only in a public repository.
    runs-on: ubuntu-latest
    # The tests install Debian's packages and create network namespaces, so they run as root in a container.
    container:
      image: node:26-bookworm
      options: --init --privileged
    # `thirty-servers` may take three hours.
    timeout-minutes: 200
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.plan.outputs.shards) }}
    steps:
      - uses: actions/checkout@v7
        with:
          # The tests unpack the code of each release.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/set-up
        with:
          shard: ${{ matrix.shard }}
      - run: npm run verify -- --shard "$SHARD"
        env:
          SHARD: ${{ matrix.shard }}
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: results-${{ matrix.shard }}
          path: report/results.jsonl
          if-no-files-found: ignore
      - uses: actions/upload-artifact@v7
        if: ${{ failure() }}
        with:
          name: logs-${{ matrix.shard }}
          path: report/logs
          if-no-files-found: ignore
