name: Set up
description: Installs what the sandbox cannot install itself, in a Debian container, and restores its downloads.
inputs:
  shard:
    description: Names the cache. Shards download different things, and a saved cache never changes.
    required: true
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        apt-get update
        apt-get install --yes --no-install-recommends postgresql python3-pip python3-venv
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 25
    - uses: stCarolas/setup-maven@v5.1
      with:
        maven-version: 3.10.3
    # The sandbox also fetches Temporal, the JDKs of its clusters, MinIO and Kerberos from conda-forge.
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    - uses: actions/setup-go@v7
      with:
        go-version: stable
        cache: false
    - uses: actions/cache@v6
      with:
        path: ~/.cache/temporal-hbase
        key: sandbox-${{ inputs.shard }}-${{ hashFiles('sandbox/**') }}
        restore-keys: sandbox-${{ inputs.shard }}-
