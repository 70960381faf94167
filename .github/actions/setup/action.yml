name: Set up the build
description: Installs JDK 25 and Maven 3.10 and, on request, the programs that the integration and chaos tiers need.
inputs:
  tools:
    description: Whether to run .ci/install.
    default: "true"
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: "25"
        cache: maven
    - shell: bash
      env:
        VERSION: 3.10.3
      run: |
        curl -fsSL "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$VERSION/apache-maven-$VERSION-bin.tar.gz" | tar -xz -C "$RUNNER_TEMP"
        echo "$RUNNER_TEMP/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
    - if: inputs.tools == 'true'
      uses: actions/setup-node@v7
      with:
        node-version: "26"
    - if: inputs.tools == 'true'
      uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    - if: inputs.tools == 'true'
      shell: bash
      run: |
        export CHROMIUM=/usr/bin/google-chrome
        echo "CHROMIUM=$CHROMIUM" >>"$GITHUB_ENV"
        .ci/install
