# shellcheck shell=bash
test() { [[ $* == *apparmor_restrict_unprivileged_userns ]] || builtin test "$@"; }

function /opt/faults/lib/container {
  local capabilities sys_admin=21
  capabilities=$(sed -n 's/^CapEff:\s*//p' /proc/self/status)
  if [ "$1" = userns ] && ! ((0x$capabilities >> sys_admin & 1)); then
    echo "mount: /hosts: permission denied." >&2
    return 32
  fi
  command /opt/faults/lib/container "$@"
}
