name: Set up the build
description: Installs JDK 25 and, on request, the programs that the integration and chaos tiers need.
inputs:
  tools:
    description: Whether to run .ci/install.
    default: "true"
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: "25"
        cache: maven
    - if: inputs.tools == 'true'
      uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    - if: inputs.tools == 'true'
      shell: bash
      run: |
        export CHROMIUM=/usr/bin/google-chrome
        echo "CHROMIUM=$CHROMIUM" >>"$GITHUB_ENV"
        .ci/install
