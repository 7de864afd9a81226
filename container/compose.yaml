# Runs the lamp driver and the node of intersection x1. /etc/greenwave must contain town.json and
# town.key, the key of board n1. It must be owned by user 1000, which the containers run as.
#
# This file cannot drive pins: the containers get no writable /sys/class/gpio and no real-time
# priority, so the bulbs are plain files in a volume. Use the systemd units for real signals.
services:
  lamps:
    build: .
    command: >-
      lamps /etc/greenwave/town.json x1 --driver files:/var/lib/greenwave/bulbs
      --latch /var/lib/greenwave/latch --crashes /var/lib/greenwave/crashes
      --key-file /etc/greenwave/town.key --json --quiet
    # The lamp driver ends all greens before it exits. The grace period must exceed the longest
    # minimum green plus the longest amber and red clearance. Without this setting (or
    # `docker stop --time`), Docker kills the driver after ten seconds, which can leave greens lit.
    stop_grace_period: 60s
    restart: always
    network_mode: none
    volumes: &volumes
      - /etc/greenwave:/etc/greenwave:ro
      - run:/run/greenwave
      - state:/var/lib/greenwave
  node:
    build: .
    command: >-
      node /etc/greenwave/town.json n1 --interface 10.0.0.1 --key-file /etc/greenwave/town.key
      --data /var/lib/greenwave/store-x1 --crashes /var/lib/greenwave/crashes --lamps own --json
      --quiet
    stop_grace_period: 15s
    restart: always
    # Docker's bridge networks do not forward multicast to other hosts, and seed peers (--peers)
    # need an address that the other hosts can reach without translation.
    network_mode: host
    volumes: *volumes
volumes:
  # Holds the Unix sockets that connect the node to the lamp driver.
  run:
  # Holds the bulb files, latch files, crash reports, the node's store and the revocations.
  state:
