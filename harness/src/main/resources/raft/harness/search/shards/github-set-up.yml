- uses: actions/checkout@v7
@if submodules
  with:
    submodules: recursive
@end
@if java
- uses: actions/setup-java@v6
  with:
    distribution: temurin
    java-version: "25"
    cache: maven
@end
@if download
# FILL IN: the lab has no public address. Set the secret RAFT_LAB_URL to the URL of your copy: a release for Linux x64 (.tar.gz), or a Git repository.
# For a Git repository, the variable RAFT_LAB_REF can name a commit or a tag.
- name: Get the lab
  env:
    RAFT_LAB_URL: ${{ secrets.RAFT_LAB_URL || vars.RAFT_LAB_URL }}
    RAFT_LAB_REF: ${{ vars.RAFT_LAB_REF }}
  run: |
    lab=$RUNNER_TEMP/raft-lab
    case $RAFT_LAB_URL in
      "")
        echo "::error::The secret RAFT_LAB_URL is missing. Set it to the URL of a release (.tar.gz) or a Git repository of the Raft lab."
        exit 1
        ;;
      *.tar.gz | *.tar.gz\?*)
        curl -fsSL --retry 3 -o "$lab.tar.gz" "$RAFT_LAB_URL"
        mkdir "$lab"
        tar -xzf "$lab.tar.gz" -C "$lab" --strip-components 1
        ;;
      *)
        git clone -q "$RAFT_LAB_URL" "$lab"
        git -C "$lab" checkout -q "${RAFT_LAB_REF:-HEAD}"
        ;;
    esac
    # A clone installs its own Java and builds itself.
    "$lab/raft" --version
    echo "$lab" >>"$GITHUB_PATH"
@end
