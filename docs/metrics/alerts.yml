# Prometheus alerting rules. See docs/reference/alarms.md for the messages and docs/operate/monitoring.md for the metrics.
#
# Prometheus identifies an alert by its labels, so every rule drops `acknowledged`. A rule without `for` also reads
# `greenwave_alarm_ended`, because an alarm can begin and end between two scrapes.
groups:
  # These conditions do not resolve on their own and require on-site action.
  - name: greenwave-urgent
    rules:
      - alert: GreenwaveLampsLatched
        expr: greenwave_lamps_latched == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.intersection }} is latched after a lamp fault"
          action: "Inspect the lamps and repair the fault, then run: greenwave clear {{ $labels.intersection }}"
      - alert: GreenwaveLampsMismatched
        expr: max without (acknowledged) (greenwave_alarm{alarm="lampsMismatched"} or greenwave_alarm_ended{alarm="lampsMismatched"}) == 1
        labels: { severity: critical }
        annotations:
          summary: "The lamp driver of {{ $labels.intersection }} and node {{ $labels.node }} have different intersection configurations"
          action: "Deploy the same district file to the node and the lamp driver, then restart the lamp driver"
      - alert: GreenwaveDescriptionDiffers
        expr: max without (acknowledged) (greenwave_alarm{alarm="descriptionDiffers"}) == 1
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "The district file of node {{ $labels.node }} differs from the district's description of {{ $labels.intersection }}"
          action: "Restore the file, or approve it: greenwave change {{ $labels.intersection }} FILE"
      - alert: GreenwavePlanUnusable
        expr: max without (acknowledged) (greenwave_alarm{alarm="planUnusable"}) == 1
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.node }} cannot use a scheduled plan"
          action: "Read the plan, the place and the remedy in greenwave status"
      - alert: GreenwaveKeysNotStored
        expr: max without (acknowledged) (greenwave_alarm{alarm="keysNotStored"} or greenwave_alarm_ended{alarm="keysNotStored"}) == 1
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.node }} cannot store revocations"
          action: "Make its state directory writable before the next power cut"
      - alert: GreenwaveCommandUnverified
        expr: max without (acknowledged) (greenwave_alarm{alarm=~"commandRefused|commandRevoked"} or greenwave_alarm_ended{alarm=~"commandRefused|commandRevoked"}) == 1
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.node }} has an order or a description that no valid key has signed"
          action: "Run greenwave status, and give the command that should apply"
      - alert: GreenwaveRevokedKey
        expr: max without (acknowledged) (greenwave_alarm{alarm="revokedKey"} or greenwave_alarm_ended{alarm="revokedKey"}) == 1
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} has seen a revoked key in use"
          action: "Stop the process that uses it, or give it a new key"
      - alert: GreenwaveKeyFileUnusable
        expr: max without (acknowledged) (greenwave_alarm{alarm="keyFileUnusable"} or greenwave_alarm_ended{alarm="keyFileUnusable"}) == 1
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.node }} could not start again with its key file"
          action: "Install the correct key file, with mode 600, before the next power cut"
      - alert: GreenwaveHazardUnaccepted
        expr: max without (acknowledged) (greenwave_alarm{alarm="hazardUnaccepted"} or greenwave_alarm_ended{alarm="hazardUnaccepted"}) == 1
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.node }} has real lamps, and its district file has a hazard that nobody has accepted"
          action: "Correct or accept what this command lists: greenwave lamps FILE --check"
      - alert: GreenwaveMergeIncomplete
        expr: max without (acknowledged) (greenwave_alarm{alarm=~"mergeBlocked|mergeConflict"} or greenwave_alarm_ended{alarm=~"mergeBlocked|mergeConflict"}) == 1
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.node }} reports that two clusters could not be merged completely"
          action: "Run greenwave status, which names the remedy"
      - alert: GreenwaveDriverTooOld
        expr: max without (acknowledged) (greenwave_alarm{alarm="driverTooOld"} or greenwave_alarm_ended{alarm="driverTooOld"}) == 1
        labels: { severity: critical }
        annotations:
          summary: "The lamp driver of {{ $labels.intersection }} cannot carry out the active flash or dark override"
          action: "Warn any crew at the intersection, and upgrade the lamp driver"
      - alert: GreenwaveFlashingWithoutOrder
        expr: max without (acknowledged) (greenwave_alarm{alarm="lampsFlashing"} or greenwave_alarm_ended{alarm="lampsFlashing"}) == 1
        labels: { severity: critical }
        annotations:
          summary: "Signals of {{ $labels.intersection }} flash although nobody has ordered it"
          action: "Run greenwave status, which names the remedy"
      - alert: GreenwaveOrdersUnknown
        expr: max without (acknowledged) (greenwave_alarm{alarm="ordersUnknown"}) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.intersection }} shows no green, because it may have lost an order"
          action: "Read the reason of the alarm, and reconnect the cabinet or end its wait on site"
      - alert: GreenwaveNodeRetired
        expr: max without (acknowledged) (greenwave_alarm{alarm="nodeRetired"} or greenwave_alarm_ended{alarm="nodeRetired"}) == 1
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.node }} is retired but still runs, and shows no green"
          action: "Stop its services, or start it with an empty data directory to add it again"
      - alert: GreenwaveNodeDown
        expr: greenwave_node_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.node }} is down"
          action: "Run systemctl status greenwave-node@{{ $labels.intersection }}. Exit code 3 means that another node has the same id"
      - alert: GreenwaveLampDriverDown
        expr: greenwave_lamp_driver_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The lamp driver of {{ $labels.intersection }} is down"
          action: "Run systemctl status greenwave-lamps@{{ $labels.intersection }}"
      - alert: GreenwaveHostUnreachable
        expr: up{job="greenwave"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}, so no other alert can fire for that host"
          action: "Check the host and its network connection, then run: systemctl status 'greenwave-metrics@*'"
      - alert: GreenwaveStoreFailed
        expr: max without (acknowledged) (greenwave_alarm{alarm="storeFailed"} or greenwave_alarm_ended{alarm="storeFailed"}) == 1
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.node }} cannot write to its store and has stopped voting"
          action: "Free up disk space or replace the disk, then restart the node"
      - alert: GreenwaveEntriesLost
        expr: max without (acknowledged) (greenwave_alarm{alarm="entriesLost"} or greenwave_alarm_ended{alarm="entriesLost"}) == 1
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.node }} has committed entries that the leader lacks, because a store was restored from an old backup"
          action: "Erase no store, and follow docs/operate/installation.md#back-up"
      - alert: GreenwaveDescriptionUnchecked
        expr: max without (acknowledged) (greenwave_alarm{alarm="descriptionUnchecked"}) == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.intersection }} shows no green, because its node cannot compare its file with the district"
          action: "Check the network and the key of the cabinet"
      - alert: GreenwaveControllerLost
        expr: max by (district, intersection) (greenwave_ntcip_up == 0 or greenwave_alarm{alarm="controllerLost"} == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The NTCIP controller of {{ $labels.intersection }} does not respond"
          action: "Check its link, address and credentials, then its power"

  # These conditions may resolve on their own, so the alerts fire only if they persist.
  - name: greenwave-lasting
    rules:
      - alert: GreenwaveLampsFlashing
        expr: greenwave_lamps_flashing == 1 and greenwave_lamps_latched == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.intersection }} is flashing because no node controls its lamps"
          action: "Check that the intersection's node is running"
      - alert: GreenwaveNodeLost
        expr: max by (district, about) (greenwave_alarm{alarm="nodeLost"}) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Other nodes cannot reach {{ $labels.about }}"
          action: "Check that node's host and network connection"
      - alert: GreenwaveLeaderless
        expr: greenwave_node_up == 1 unless on (district, node) greenwave_leader_info
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} has no leader"
          action: "Check that a majority of the voters is running and that the network is not partitioned"
      - alert: GreenwaveCommitsStalled
        expr: max without (acknowledged) (greenwave_alarm{alarm="commitsStalled"}) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} sees no commits, so commands do not take effect"
          action: "Run greenwave status, and check that a majority of the voters is running and can write"
      - alert: GreenwaveClockDiffers
        expr: max by (district, about) (greenwave_alarm{alarm="clockDiffers"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.about }} differs from the majority time"
          action: "Check the host's time synchronisation and time zone"
      - alert: GreenwaveOrderExpiryInDoubt
        expr: max without (acknowledged) (greenwave_alarm{alarm="orderExpiryInDoubt"}) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "An order at {{ $labels.intersection }} may be lasting longer than intended"
          action: "Check the clocks and the site, then end or renew the order"
      - alert: GreenwaveSensorFailed
        expr: greenwave_sensors_failed > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} sensors at {{ $labels.intersection }} have failed"
          action: "Run greenwave status to list the failed sensors"
      - alert: GreenwaveHostBusy
        expr: greenwave_event_loop_lateness_seconds > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.process }} process of {{ $labels.intersection }} has an event loop lag of {{ $value }} s"
          action: "The host is overloaded; reduce its load"
      # To allow a scheduled night flash, append: != 3
      - alert: GreenwaveControllerFlashing
        expr: greenwave_ntcip_flash_status != 2
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The NTCIP controller of {{ $labels.intersection }} is in flash, with unitFlashStatus {{ $value }}"
          action: "Check the cabinet's flash switch and its conflict monitor"
      - alert: GreenwaveControllerDetectorFailed
        expr: greenwave_ntcip_alarm{alarm="sensorFailed"} == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The NTCIP controller of {{ $labels.intersection }} reports an alarm of {{ $labels.about }}"
          action: "Check the detector"
      - alert: GreenwaveSteeringSuspended
        expr: max without (acknowledged) (greenwave_alarm{alarm="steeringSuspended"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The NTCIP controller of {{ $labels.intersection }} is not steered, and runs its own program"
          action: "Run greenwave status, which names the cause"
      - alert: GreenwaveSensorsSilent
        expr: max without (acknowledged) (greenwave_alarm{alarm="sensorsSilent"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.intersection }} receives no sensor readings"
          action: "Check the source of the readings and its link"
      - alert: GreenwaveLampsLost
        expr: max without (acknowledged) (greenwave_alarm{alarm="lampsLost"}) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} is not connected to its lamp driver"
          action: "Check that the lamp driver runs, with the node's TMPDIR"
      - alert: GreenwaveFallbackUnavailable
        expr: max without (acknowledged) (greenwave_alarm{alarm="fallbackUnavailable"}) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.intersection }} has no fallback cycle, and will flash if its node fails"
          action: "Run greenwave status, which names the cause"
      - alert: GreenwaveNetworkPartlyBlocked
        expr: max by (district, about) (greenwave_alarm{alarm=~"nodeUnreachable|nodeOutsideCluster|leaderStalled|leaderUnreachable"}) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.about }} is running, but cannot take full part in the cluster"
          action: "Run greenwave status, and check that the firewalls pass UDP and TCP in both directions"
      - alert: GreenwaveProcessPaused
        expr: max without (acknowledged) (greenwave_alarm{alarm="processPaused"} or greenwave_alarm_ended{alarm="processPaused"}) == 1
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} was paused, and lost the leadership"
          action: "Reduce the load of the host"
      - alert: GreenwaveCallDropped
        expr: max without (acknowledged) (greenwave_alarm{alarm="callDropped"} or greenwave_alarm_ended{alarm="callDropped"}) == 1
        labels: { severity: warning }
        annotations:
          summary: "A preemption at {{ $labels.about }} was dropped, because no node knew its age"
          action: "Call again if it is still needed"
      - alert: GreenwaveStoreSlow
        expr: max without (acknowledged) (greenwave_alarm{alarm="storeSlow"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} writes slowly to its store"
          action: "Check the load of the host, then the disk"
      - alert: GreenwaveClockJumped
        expr: max by (district) (greenwave_alarm{alarm="clockJumped"} or greenwave_alarm_ended{alarm="clockJumped"}) == 1
        labels: { severity: warning }
        annotations:
          summary: "The time of day of {{ $labels.district }} has jumped"
          action: "Check the new time, which plans follow"
      - alert: GreenwaveTimeZoneRulesDiffer
        expr: max without (acknowledged) (greenwave_alarm{alarm="timeZoneRulesDiffer"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Node.js and the host of {{ $labels.node }} have different time zone rules, so plans may start at the wrong time"
          action: "Update the older of Node.js and tzdata, and restart the node"
