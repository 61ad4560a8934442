name: Tests

on: [push, pull_request]

permissions:
  contents: read

jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 80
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
      - run: .ci/run
