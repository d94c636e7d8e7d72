# In each test the first half hour must not raise the alert, and the second must.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: 'up{fleet="f",instance="a",job="fleet"}'
        values: 1x29 0x30
    alert_rule_test:
      - {alertname: FleetTargetDown, eval_time: 29m}
      - alertname: FleetTargetDown
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning, job: fleet, instance: a}
            exp_annotations: {summary: "a does not answer. Check the program and its --metrics address."}
  - interval: 1m
    input_series:
      - series: 'fleet_leader{fleet="f",instance="a"}'
        values: 1x29 stale
    alert_rule_test:
      - {alertname: FleetNoLeader, eval_time: 29m}
      - alertname: FleetNoLeader
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: critical}
            exp_annotations: {summary: "No orchestrator leads. Run fleetctl status."}
  - interval: 1m
    input_series:
      - series: 'fleet_hears_majority{fleet="f",instance="a",program="orchestrator"}'
        values: 1x29 0x30
    alert_rule_test:
      - {alertname: FleetNoMajority, eval_time: 29m}
      - alertname: FleetNoMajority
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: critical}
            exp_annotations: {summary: "Most orchestrators are missing, so robots lose their leases. Start them, or repair their links."}
  - interval: 1m
    input_series:
      - series: 'fleet_health_level{fleet="f",instance="a",program="orchestrator",node="r"}'
        values: 2x29 3x30
      - series: 'fleet_health_level{fleet="f",program="orchestrator",node="r",instance="b"}'
        values: 3x29 3x30
    alert_rule_test:
      - {alertname: FleetNodeSilent, eval_time: 29m}
      - alertname: FleetNodeSilent
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: critical, node: r}
            exp_annotations: {summary: "No orchestrator hears r. Check its power and its network."}
  - interval: 1m
    input_series:
      - series: 'fleet_health_check_level{fleet="f",instance="a",node="r",check="disk"}'
        values: 1x29 2x30
    alert_rule_test:
      - {alertname: FleetCheckFailed, eval_time: 29m}
      - alertname: FleetCheckFailed
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: critical, node: r, check: disk}
            exp_annotations: {summary: "disk has failed. Run fleetctl health r."}
  - interval: 1m
    input_series:
      - series: 'fleet_health_check_level{fleet="f",instance="a",node="r",check="lidar"}'
        values: 0x29 3x30
      - series: 'fleet_health_check_level{fleet="f",instance="a",node="s",check="report"}'
        values: 3x29 3x30
    alert_rule_test:
      - {alertname: FleetCheckStale, eval_time: 29m}
      - alertname: FleetCheckStale
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning, node: r, check: lidar}
            exp_annotations: {summary: "lidar has no readings. Check its collector on r."}
  - interval: 1m
    input_series:
      - series: 'fleet_health_check_level{fleet="f",instance="a",node="r",check="cpu"}'
        values: 0x27 1 1 1x30
    alert_rule_test:
      - {alertname: FleetCheckWarns, eval_time: 29m}
      - alertname: FleetCheckWarns
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning, node: r, check: cpu}
            exp_annotations: {summary: "cpu needs attention. Run fleetctl health r."}
  - interval: 1m
    input_series:
      - series: 'fleet_robots{fleet="f",instance="a",state="idle"}'
        values: 40x29 39x30
      - series: 'fleet_robots{fleet="f",instance="a",state="unfit"}'
        values: 10x29 11x30
      - series: 'fleet_robots_expected{fleet="f",instance="a"}'
        values: 50x29 50x30
    alert_rule_test:
      - {alertname: FleetRobotsMissing, eval_time: 29m}
      - alertname: FleetRobotsMissing
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning}
            exp_annotations: {summary: "More than a fifth of the robots are silent or unfit. Run fleetctl health."}
  - interval: 1m
    input_series:
      - series: 'fleet_bodies{fleet="f",instance="a",condition="fallen"}'
        values: 0x29 1x30
      - series: 'fleet_bodies{fleet="f",instance="a",condition="in manual mode"}'
        values: 1x29 1x30
      - series: 'fleet_leader{fleet="f",instance="a"}'
        values: 1x29 1x30
    alert_rule_test:
      - {alertname: FleetBodyNeedsPerson, eval_time: 29m}
      - alertname: FleetBodyNeedsPerson
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning, condition: fallen}
            exp_annotations: {summary: "A robot needs a person: fallen. Run fleetctl status."}
  - interval: 1m
    input_series:
      - series: 'fleet_longest_wait_seconds{fleet="f",instance="a",priority="high"}'
        values: 290x29 310x30
      - series: 'fleet_longest_wait_seconds{fleet="f",instance="a",priority="low"}'
        values: 900x29 900x30
      - series: 'fleet_leader{fleet="f",instance="a"}'
        values: 1x29 1x30
    alert_rule_test:
      - {alertname: FleetUrgentTaskWaits, eval_time: 29m}
      - alertname: FleetUrgentTaskWaits
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning, priority: high}
            exp_annotations: {summary: "A high task has waited for five minutes. fleetctl list says why."}
  - interval: 1m
    input_series:
      - series: 'fleet_tasks_ended_total{fleet="f",instance="a",state="failed"}'
        values: 0+1x29 30+5x30
      - series: 'fleet_tasks_ended_total{fleet="f",instance="a",state="done"}'
        values: 0+20x29 600+20x30
    alert_rule_test:
      - {alertname: FleetTasksFail, eval_time: 29m}
      - alertname: FleetTasksFail
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning}
            exp_annotations: {summary: "More than a tenth of the tasks fail. Run fleetctl list --phase failed."}
  - interval: 1m
    input_series:
      - series: 'fleet_lease_losses_total{fleet="f",instance="a",program="orchestrator"}'
        values: 0x27 1 2 3+1x30
    alert_rule_test:
      - {alertname: FleetLeasesLost, eval_time: 29m}
      - alertname: FleetLeasesLost
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning}
            exp_annotations: {summary: "Robots often lose leases. Repair the network, or raise timing.lease."}
  - interval: 1m
    input_series:
      - series: 'fleet_frames_dropped_total{fleet="f",instance="a",cause="damaged"}'
        values: 0+1x29 30+100x30
    alert_rule_test:
      - {alertname: FleetFramesDropped, eval_time: 29m}
      - alertname: FleetFramesDropped
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning, instance: a, cause: damaged}
            exp_annotations: {summary: "a drops frames (damaged). Read its log."}
  - interval: 1m
    input_series:
      - series: 'fleet_link_loss_ratio{fleet="f",instance="a",program="orchestrator",peer="r"}'
        values: 1x29 0.3x30
      - series: 'fleet_link_silence_seconds{fleet="f",instance="a",program="orchestrator",peer="r"}'
        values: 99x29 1x30
    alert_rule_test:
      - {alertname: FleetLinkLossy, eval_time: 29m}
      - alertname: FleetLinkLossy
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning, peer: r}
            exp_annotations: {summary: "The link to r loses more than a fifth of its probes."}
  - interval: 1m
    input_series:
      - series: 'fleet_step_seconds_sum{fleet="f",instance="a"}'
        values: 0+30x29 900+55x30
    alert_rule_test:
      - {alertname: FleetNodeOverloaded, eval_time: 29m}
      - alertname: FleetNodeOverloaded
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning, instance: a}
            exp_annotations: {summary: "The node of a is busy nearly all the time. Give it a faster core or disk."}
  - interval: 1m
    input_series:
      - series: 'fleet_stranded_loads{fleet="f",instance="a"}'
        values: 0x29 1x30
      - series: 'fleet_leader{fleet="f",instance="a"}'
        values: 1x60
      - series: 'fleet_stranded_loads{fleet="f",instance="b"}'
        values: 1x60
      - series: 'fleet_leader{fleet="f",instance="b"}'
        values: 0x60
    alert_rule_test:
      - {alertname: FleetLoadStranded, eval_time: 29m}
      - alertname: FleetLoadStranded
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning}
            exp_annotations: {summary: "A load is stranded on a robot. fleetctl status says where, and how to clear it."}
  - interval: 1m
    input_series:
      - series: 'fleet_incidents{fleet="f",instance="a",kind="blocked"}'
        values: 0x29 2x30
      - series: 'fleet_leader{fleet="f",instance="a"}'
        values: 1x59
    alert_rule_test:
      - {alertname: FleetJam, eval_time: 29m}
      - alertname: FleetJam
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning}
            exp_annotations: {summary: "Robots are blocked. fleetctl traffic says who waits for whom."}
  - interval: 1m
    input_series:
      - series: 'fleet_longest_gate_wait_seconds{fleet="f",instance="a"}'
        values: 290x29 310x30
      - series: 'fleet_leader{fleet="f",instance="a"}'
        values: 1x59
    alert_rule_test:
      - {alertname: FleetGateWait, eval_time: 29m}
      - alertname: FleetGateWait
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning}
            exp_annotations: {summary: "A robot has queued at a gate for five minutes. Run fleetctl traffic."}
  - interval: 1m
    input_series:
      - series: 'fleet_incidents{fleet="f",instance="a",kind="halted"}'
        values: 0x19 1x40
      - series: 'fleet_leader{fleet="f",instance="a"}'
        values: 1x59
    alert_rule_test:
      - {alertname: FleetHalted, eval_time: 29m}
      - alertname: FleetHalted
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning}
            exp_annotations: {summary: "Robots have been halted for 15 minutes. fleetctl status says by whom, and why."}
  - interval: 1m
    input_series:
      - series: 'fleet_incidents{fleet="f",instance="a",kind="too-near"}'
        values: 0x26 2x33
      - series: 'fleet_leader{fleet="f",instance="a"}'
        values: 1x59
    alert_rule_test:
      - {alertname: FleetIncident, eval_time: 29m}
      - alertname: FleetIncident
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning, kind: too-near}
            exp_annotations: {summary: "An incident lasts: too-near. The live page has the steps that end it."}
  - interval: 1m
    input_series:
      - series: 'fleet_health_check_level{fleet="f",instance="a",node="o2",check="disk-sync"}'
        values: 0x29 1x30
    alert_rule_test:
      - {alertname: FleetDiskSick, eval_time: 29m}
      - alertname: FleetDiskSick
        eval_time: 59m
        exp_alerts:
          - exp_labels: {fleet: f, severity: warning, node: o2}
            exp_annotations: {summary: "The disk of o2 is slow or fails. Run fleetctl status."}
