# Runs the gate and one slice for each change. Each night it runs the soak, and all slices but those of the engines,
# which need cgroup v1.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(github.event_name == 'schedule' && '[".ci/run gate $(.ci/parts possible)", ".ci/soak 180"]' || '[".ci/run"]') }}
    container:
      # .ci/install.sh names Debian's packages.
      image: debian:12
      # Tests mount FUSE, make network namespaces, and wait until the processes that they killed are reaped.
      options: --privileged --init --shm-size 2g
    env:
      LANG: C.UTF-8
    steps:
      - name: Install the build tools
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git maven procps python3
          mvn -B -q dependency:copy -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin -DoutputDirectory=/opt
          tar -xzf /opt/apache-maven-3.10.3-bin.tar.gz -C /opt
          echo /opt/apache-maven-3.10.3/bin >>"$GITHUB_PATH"
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          # The tests of upgrades build the released commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: ${{ matrix.command }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ strategy.job-index }}
          path: |
            target/*.log
            target/*.txt
            target/soak
            **/target/*-reports
