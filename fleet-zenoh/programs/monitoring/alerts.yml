# Alert rules for Prometheus. Test them with: promtool test rules alerts.test.yml
groups:
  - name: fleet
    rules:
      - alert: FleetTargetDown
        expr: up{job="fleet"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer. Check the program and its --metrics address."
      - alert: FleetNoLeader
        expr: max by (fleet) (max_over_time(fleet_leader[1d])) unless max by (fleet) (fleet_leader) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No orchestrator leads. Run fleetctl status."
      - alert: FleetNoMajority
        expr: max by (fleet) (fleet_hears_majority{program="orchestrator"}) == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "Most orchestrators are missing, so robots lose their leases. Start them, or repair their links."
      - alert: FleetNodeSilent
        expr: min by (fleet, node) (fleet_health_level{program="orchestrator"}) == 3
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No orchestrator hears {{ $labels.node }}. Check its power and its network."
      - alert: FleetCheckFailed
        expr: max by (fleet, node, check) (fleet_health_check_level == 2)
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.check }} has failed. Run fleetctl health {{ $labels.node }}."
      - alert: FleetCheckStale
        expr: max by (fleet, node, check) (fleet_health_check_level{check!="report"} == 3)
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.check }} has no readings. Check its collector on {{ $labels.node }}."
      - alert: FleetCheckWarns
        expr: max by (fleet, node, check) (fleet_health_check_level == 1)
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.check }} needs attention. Run fleetctl health {{ $labels.node }}."
      - alert: FleetRobotsMissing
        expr: max by (fleet) (sum by (fleet, instance) (fleet_robots{state!~"silent|unfit"})) < 0.8 * max by (fleet) (fleet_robots_expected)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "More than a fifth of the robots are silent or unfit. Run fleetctl health."
      - alert: FleetBodyNeedsPerson
        expr: max by (fleet, condition) (fleet_bodies{condition=~"fallen|pose in doubt"} and on (instance) fleet_leader == 1) > 0
        labels: {severity: warning}
        annotations:
          summary: "A robot needs a person: {{ $labels.condition }}. Run fleetctl status."
      - alert: FleetJam
        expr: max by (fleet) (fleet_incidents{kind="blocked"} and on (instance) fleet_leader == 1) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Robots are blocked. fleetctl traffic says who waits for whom."
      - alert: FleetGateWait
        expr: max by (fleet) (fleet_longest_gate_wait_seconds and on (instance) fleet_leader == 1) > 300
        labels: {severity: warning}
        annotations:
          summary: "A robot has queued at a gate for five minutes. Run fleetctl traffic."
      - alert: FleetHalted
        expr: max by (fleet) (fleet_incidents{kind="halted"} and on (instance) fleet_leader == 1) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Robots have been halted for 15 minutes. fleetctl status says by whom, and why."
      - alert: FleetIncident
        expr: max by (fleet, kind) (fleet_incidents{kind!~"blocked|halted|fallen|doubted-pose|stranded|no-majority"} and on (instance) fleet_leader == 1) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "An incident lasts: {{ $labels.kind }}. The live page has the steps that end it."
      - alert: FleetDiskSick
        expr: max by (fleet, node) (fleet_health_check_level{check="disk-sync"} < 3) > 0
        for: 15s
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.node }} is slow or fails. Run fleetctl status."
      - alert: FleetUrgentTaskWaits
        expr: max by (fleet, priority) (fleet_longest_wait_seconds{priority=~"high|critical"} and on (instance) fleet_leader == 1) > 300
        labels: {severity: warning}
        annotations:
          summary: "A {{ $labels.priority }} task has waited for five minutes. fleetctl list says why."
      - alert: FleetLoadStranded
        expr: max by (fleet) (fleet_stranded_loads and on (instance) fleet_leader == 1) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A load is stranded on a robot. fleetctl status says where, and how to clear it."
      - alert: FleetTasksFail
        expr: sum by (fleet) (increase(fleet_tasks_ended_total{state="failed"}[15m])) > 0.1 * sum by (fleet) (increase(fleet_tasks_ended_total[15m]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "More than a tenth of the tasks fail. Run fleetctl list --phase failed."
      - alert: FleetLeasesLost
        expr: sum by (fleet) (increase(fleet_lease_losses_total{program="orchestrator"}[10m])) > 5
        labels: {severity: warning}
        annotations:
          summary: "Robots often lose leases. Repair the network, or raise timing.lease."
      - alert: FleetFramesDropped
        expr: sum by (fleet, instance, cause) (rate(fleet_frames_dropped_total[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} drops frames ({{ $labels.cause }}). Read its log."
      - alert: FleetLinkLossy
        expr: min by (fleet, peer) (fleet_link_loss_ratio{program="orchestrator"} and fleet_link_silence_seconds < 30) > 0.2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The link to {{ $labels.peer }} loses more than a fifth of its probes."
      - alert: FleetNodeOverloaded
        expr: rate(fleet_step_seconds_sum[5m]) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The node of {{ $labels.instance }} is busy nearly all the time. Give it a faster core or disk."
