# shellcheck shell=bash
# Installs Debian's programs for the tests of .ci/run.

# Installs the programs that test/README.md lists, so that no test is skipped.
install_programs() {
  if ! { command -v ip && command -v nft && command -v python3 && command -v sumo &&
    command -v nats-server && command -v systemd-analyze && command -v mosquitto &&
    command -v snmpget && command -v tshark && command -v strace && command -v tmux &&
    command -v chromium-headless-shell && /usr/bin/python3 -c 'import pymodbus.server'; } >/dev/null; then
    apt-get update
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      iproute2 nftables python3 sumo nats-server systemd libseccomp2 chromium-headless-shell \
      mosquitto python3-pymodbus python3-serial-asyncio snmp tshark strace tmux
  fi
  if ! { command -v promtool && command -v prometheus; } >/dev/null; then
    # Extract only the binaries, because installing the Prometheus package would start a server.
    mkdir -p .ci/tools
    apt-get update
    (cd .ci/tools && apt-get download prometheus && dpkg -x prometheus_*.deb .)
  fi
}

# Installs systemd-nspawn, and a Debian 12 for it to boot. Without them, the installation's tests
# are skipped with the reason.
install_container() {
  local root=.ci/tools/debian
  if ! { command -v systemd-nspawn && command -v debootstrap; } >/dev/null; then
    apt-get update
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      systemd-container debootstrap
  fi
  if [ -d $root ]; then return; fi
  # The root gets its name only when it is complete, so an interrupted one is never used.
  rm -rf $root.draft
  mkdir -p $root.draft
  if debootstrap --variant=minbase \
    --include=systemd,systemd-sysv,dbus,udev,iproute2,sudo,procps,libstdc++6,libatomic1 bookworm $root.draft; then
    mv $root.draft $root
  fi
}
