# The tag is `v` and the version in Cargo.toml. For the page, two settings of the repository are needed once: the source of
# Pages must be "GitHub Actions", and the environment `github-pages` must allow the tags `v*`.
# HANDING-OUT.txt, one of the attached files, says which sources must be offered with the archive for Linux.
name: Release

on:
  push:
    tags: ["v*"]

permissions: {}

defaults:
  run:
    shell: bash

jobs:
  build:
    strategy:
      matrix:
        include:
          - { os: ubuntu-24.04, script: .ci/dist }
          # The page is the same for all systems.
          - { os: macos-latest, script: .ci/dist --no-page }
          - { os: windows-latest, script: .ci/dist --no-page }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: .ci/prepare-runner
      - run: ${{ matrix.script }}
      - uses: actions/upload-artifact@v6
        with:
          name: files-${{ matrix.os }}
          path: target/release-files
          if-no-files-found: error

  attach:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v7
        with:
          pattern: files-*
          merge-multiple: true
          path: target/release-files
      - run: .ci/publish "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: target/site

  page:
    needs: attach
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@v5
