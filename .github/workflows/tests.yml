name: Tests

on:
  push:
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  gate:
    name: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '.ci/run --all' || '.ci/run' }}
    runs-on: ubuntu-latest
    # About twice what each tier takes on two cores.
    timeout-minutes: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 300 || 80 }}
    container:
      # The gate installs Debian's browsers and servers. Its tests make network namespaces, which need these rights.
      image: debian:12
      options: --privileged --init --shm-size=2g
    steps:
      - name: Install what the checkout and Node need
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git libatomic1 procps
      - uses: actions/checkout@v6
        with:
          # The tests build earlier releases from their commits.
          fetch-depth: 0
      - name: Let git read a checkout that another user owns
        run: git config --system --add safe.directory '*'
      # Firefox refuses to run as root if another user owns the home directory.
      - name: Give root its home directory
        run: chown root "$HOME"
      # The gate finds both versions on PATH.
      - uses: actions/setup-node@v6
        with:
          node-version: '20.19'
      - uses: actions/setup-node@v6
        with:
          node-version: '26'
      - if: github.event_name == 'push' || github.event_name == 'pull_request'
        run: .ci/run
      - if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: .ci/run --all
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: logs
          path: logs

  other-systems:
    name: npm test on ${{ matrix.os }}
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: '24'
      - run: npm test
