# Publishes each tag as a release: the archives, the container image as a file for `docker load`, and their checksums.
name: release
on:
  push:
    tags: ["**"]
permissions:
  contents: write
jobs:
  archives:
    uses: ./.github/workflows/archives.yml
  release:
    needs: archives
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - run: docker/release --image
      # The archives that were tried replace the one that the step above built.
      - uses: actions/download-artifact@v8
        with:
          pattern: archive-*
          merge-multiple: true
          path: target
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          cd target
          version=${GITHUB_REF_NAME#v}
          if ! [ -f "raftlab-$version-linux-x64.tar.gz" ]; then
            echo "::error::the tag names version $version, but the sources have another version; change one of them"
            exit 1
          fi
          docker save "raftlab/lab:$version" | gzip >"raftlab-$version-image.tar.gz"
          sha256sum raftlab-*.tar.gz >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --generate-notes raftlab-*.tar.gz SHA256SUMS
