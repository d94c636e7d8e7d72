#!/usr/bin/env python3
"""Holds the files of `fleetctl manifests` to a real API server, controller manager and scheduler.

usage: kubernetes.py FLEETCTL TOOLS

TOOLS is the folder with etcd, kubectl and the servers. They listen on loopback only. No container runs: a thread stands in
for the kubelets, and reports each pod as ready unless its machine is switched off.
"""

import json
import os
import secrets
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Any

Json = dict[str, Any]

PATIENCE = 180  # seconds for each wait
QUIET = 3  # seconds for the controllers to do what they must not do
PODS = "/api/v1/namespaces/fleet/pods"
ORCHESTRATORS = ["orchestrator-1", "orchestrator-2", "orchestrator-3"]
# The services of the pattern that need devices, capabilities or the network of their host.
ON_HOST = {"camera-processing", "lidar-processing", "actuator-control", "motion-control"}


class Failure(Exception):
    """Something that must hold does not."""


def expect(holds: object, otherwise: str) -> None:
    """Fails unless the condition holds."""
    if not holds:
        raise Failure(otherwise)


def until(what: str, holds: Callable[[], object]) -> None:
    """Waits for a condition."""
    end = time.monotonic() + PATIENCE
    while not holds():
        expect(time.monotonic() < end, f"not within {PATIENCE} s: {what}")
        time.sleep(0.3)


def free_ports(count: int) -> list[int]:
    """Different ports of loopback."""
    with ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


def is_up(pod: Json) -> bool:
    """Whether the pod is ready, and has not been told to stop."""
    conditions = pod["status"].get("conditions", [])
    is_ready = any(one["type"] == "Ready" and one["status"] == "True" for one in conditions)
    return is_ready and "deletionTimestamp" not in pod["metadata"]


class Cluster:
    """The control plane. Its processes end with `stack`."""

    def __init__(self, stack: ExitStack, folder: Path, tools: Path) -> None:
        self.stack, self.folder, self.token = stack, folder, secrets.token_hex(16)
        # Nothing of the caller's environment may lead to another cluster.
        self.environment = {"PATH": f"{tools}:{os.defpath}", "HOME": str(folder), "KUBECONFIG": str(folder / "kubeconfig")}
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        store, peers, port = free_ports(3)
        self.url, etcd, peer = f"https://127.0.0.1:{port}", f"http://127.0.0.1:{store}", f"http://127.0.0.1:{peers}"
        self.write_credentials()
        context = ssl.create_default_context(cafile=folder / "server.pem")
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
        self.start(
            f"etcd --data-dir=etcd --listen-client-urls={etcd} --advertise-client-urls={etcd} --listen-peer-urls={peer} "
            f"--initial-advertise-peer-urls={peer} --initial-cluster=default={peer}"
        )
        self.start(
            f"kube-apiserver --etcd-servers={etcd} --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port={port} "
            "--tls-cert-file=server.pem --tls-private-key-file=server.key --token-auth-file=tokens --authorization-mode=RBAC "
            "--service-account-key-file=server.key --service-account-signing-key-file=server.key "
            f"--service-account-issuer={self.url} "
            "--service-cluster-ip-range=10.96.0.0/24 --endpoint-reconciler-type=none --allow-privileged "
            "--disable-admission-plugins=TaintNodesByCondition"
        )
        until("the API server is ready", self.is_ready)
        common = "--kubeconfig=kubeconfig --secure-port=0 --leader-elect=false"
        # The nodes send no heartbeats.
        self.start(f"kube-controller-manager {common} --controllers=*,-node-lifecycle-controller --flex-volume-plugin-dir=flex")
        self.start(f"kube-scheduler {common}")

    def write_credentials(self) -> None:
        """Makes a certificate for the server, and a token for its one user."""
        request = "req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=test -addext subjectAltName=IP:127.0.0.1"
        self.run("openssl", *request.split(), "-keyout", "server.key", "-out", "server.pem")
        (self.folder / "tokens").write_text(f"{self.token},test,test,system:masters\n")
        config = {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "test", "cluster": {"server": self.url, "certificate-authority": "server.pem"}}],
            "users": [{"name": "test", "user": {"token": self.token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
            "current-context": "test",
        }
        (self.folder / "kubeconfig").write_text(json.dumps(config))

    def start(self, command: str) -> None:
        """Starts a server."""
        words = command.split()
        with (self.folder / f"{words[0]}.log").open("wb") as log:
            process = subprocess.Popen(words, cwd=self.folder, env=self.environment, stdout=log, stderr=log)
        self.stack.callback(process.wait)
        self.stack.callback(process.kill)
        self.processes[words[0]] = process

    def check_servers(self) -> None:
        """Fails if a server has ended."""
        for name, process in self.processes.items():
            if process.poll() is not None:
                raise Failure(f"{name} has ended:\n{(self.folder / f'{name}.log').read_text()[-2000:]}")

    def is_ready(self) -> bool:
        """Whether the API server answers."""
        self.check_servers()
        with suppress(OSError):
            self.ask("GET", "/api/v1/namespaces/default")
            return True
        return False

    def attempt(self, *command: str) -> "subprocess.CompletedProcess[str]":
        """Runs a command that may fail."""
        return subprocess.run(
            command, cwd=self.folder, env=self.environment, capture_output=True, text=True, timeout=PATIENCE, check=False
        )

    def run(self, *command: str) -> str:
        """Runs a command that must succeed, and returns its output."""
        done = self.attempt(*command)
        expect(done.returncode == 0, f"{' '.join(command)}: {done.stderr}")
        return done.stdout

    def ask(self, method: str, path: str, body: "Json | None" = None) -> Json:
        """Sends a request to the API server."""
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": kind}
        data = None if body is None else json.dumps(body).encode()
        with self.opener.open(urllib.request.Request(self.url + path, data, headers, method=method), timeout=60) as answer:
            result: Json = json.load(answer)
        return result

    def pods(self) -> dict[str, Json]:
        """The pods of the fleet, by name."""
        return {pod["metadata"]["name"]: pod for pod in self.ask("GET", PODS)["items"]}

    def add_node(self, name: str, machine: str) -> None:
        """Adds a node with room for everything."""
        room = {"cpu": "200", "memory": "2Ti", "pods": "100", "nvidia.com/gpu.shared": "100"}
        metadata = {"name": name, "labels": {"fleet-core/machine": machine, "kubernetes.io/hostname": name}}
        status = {"capacity": room, "allocatable": room, "conditions": [{"type": "Ready", "status": "True"}]}
        self.ask("POST", "/api/v1/nodes", {"metadata": metadata, "status": status})

    def add_disks(self, count: int) -> None:
        """Stands in for the storage class of the servers."""
        for k in range(count):
            spec = {"capacity": {"storage": "1Ti"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": f"/disks/{k}"}}
            self.ask("POST", "/api/v1/persistentvolumes", {"metadata": {"name": f"disk-{k}"}, "spec": spec})


class Kubelets(threading.Thread):
    """Starts and ends pods, and counts the orchestrators. Only this thread makes a pod ready, so it misses no gap."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__()
        self.cluster, self.ended = cluster, threading.Event()
        self.down: frozenset[str] = frozenset()  # pods that cannot run
        self.fewest = 0

    def run(self) -> None:
        while not self.ended.wait(0.3):
            # A request fails if a controller has changed the pod meanwhile. The next turn repeats it.
            with suppress(OSError):
                pods = self.cluster.pods()
                self.fewest = min(self.fewest, sum(name in pods and is_up(pods[name]) for name in ORCHESTRATORS))
                for name, pod in pods.items():
                    self.keep(name, pod)

    def keep(self, name: str, pod: Json) -> None:
        """Does what the kubelet of this pod would do."""
        works, same = name not in self.down, {"uid": pod["metadata"]["uid"]}
        if "deletionTimestamp" in pod["metadata"] and works:
            self.cluster.ask("DELETE", f"{PODS}/{name}", {"gracePeriodSeconds": 0, "preconditions": same})
        elif "nodeName" in pod["spec"] and is_up(pod) != works:
            # Long ago, so that no controller waits for minReadySeconds.
            ready = {"type": "Ready", "status": str(works), "lastTransitionTime": "2020-01-01T00:00:00Z"}
            status = {"phase": "Running", "conditions": [ready]}
            self.cluster.ask("PATCH", f"{PODS}/{name}/status", {"metadata": same, "status": status})


class Site:
    """The pattern `fleet` with three robots, in the cluster."""

    def __init__(self, cluster: Cluster, kubelets: Kubelets, fleetctl: str) -> None:
        self.cluster, self.kubelets, self.fleetctl = cluster, kubelets, fleetctl
        for machine in ["robot-1", "robot-2", "robot-3", "robot-4", "edge-1", "edge-2", "edge-3", "edge-4"]:
            cluster.add_node(machine, machine)
        for k in range(3):
            cluster.add_node(f"cloud-1-{k}", "cloud-1")
        cluster.add_disks(20)
        cluster.run(fleetctl, "place", "fleet", "--copy", "site")
        self.change("count = 50", "count = 3")
        until("all pods are up", self.is_complete)

    def change(self, old: str, new: str) -> None:
        """Changes the site file, applies its manifests, and lets the controllers act."""
        file = self.cluster.folder / "site/site.toml"
        expect(old in file.read_text(), f"the site file lacks {old}")
        file.write_text(file.read_text().replace(old, new, 1))
        self.cluster.run(self.fleetctl, "manifests", "site/site.toml")
        self.cluster.run("kubectl", "apply", "-k", "manifests/kubernetes/overlays/plain")
        until("the controllers have seen the change", self.is_observed)
        time.sleep(QUIET)

    def workloads(self) -> list[Json]:
        """All that have pods."""
        self.cluster.check_servers()
        kinds = ["statefulsets", "daemonsets", "deployments"]
        return [one for kind in kinds for one in self.cluster.ask("GET", f"/apis/apps/v1/namespaces/fleet/{kind}")["items"]]

    def is_observed(self) -> bool:
        """Whether the controllers have acted on the last change."""
        return all(one["status"].get("observedGeneration") == one["metadata"]["generation"] for one in self.workloads())

    def is_complete(self) -> bool:
        """Whether all pods exist and are up."""
        wanted = sum(one["spec"].get("replicas") or one["status"]["desiredNumberScheduled"] for one in self.workloads())
        return [is_up(pod) for pod in self.cluster.pods().values()] == [True] * wanted

    def running(self) -> dict[str, str]:
        """The unique id of each pod that is up."""
        return {name: pod["metadata"]["uid"] for name, pod in self.cluster.pods().items() if is_up(pod)}

    def priorities(self, *names: str) -> set[str]:
        """The setting `priority` of these pods."""
        containers = [self.cluster.pods()[name]["spec"]["containers"][0] for name in names]
        return {one["value"] for container in containers for one in container["env"] if one["name"] == "PRIORITY_SCHEME"}

    @contextmanager
    def without(self, *pods: str) -> Iterator[None]:
        """Switches the machines of these pods off for a while."""
        self.kubelets.down = frozenset(pods)
        try:
            until("the pods are down", lambda: not self.running().keys() & set(pods))
            yield
        finally:
            self.kubelets.down = frozenset()
            until("all pods are up again", self.is_complete)


def a_new_robot_restarts_nobody(site: Site) -> None:
    """Also not the pods of other images."""
    before = site.running()
    site.change("count = 3", "count = 4")
    until("the new robot is up", lambda: "robot-4" in site.running() and site.is_complete())
    restarted = sorted(name for name, _ in before.items() - site.running().items())
    expect(not restarted, f"these pods were restarted: {restarted}")
    expect(site.cluster.pods()["robot-4"]["spec"]["nodeName"] == "robot-4", "the new pod is on another robot")


def new_settings_leave_two_orchestrators(site: Site) -> None:
    """One orchestrator and one robot are down. Then a person follows the manual."""
    cluster, kubelets = site.cluster, site.kubelets
    restart = ["sh", "manifests/restart.sh"]
    kubelets.fewest = len(ORCHESTRATORS)
    with site.without("orchestrator-1", "robot-3"):
        before = site.running()
        site.change('priority = "urgency-based"', 'priority = "slack"')
        expect(kubelets.fewest == 2, f"after the change only {kubelets.fewest} of 3 orchestrators were up")
        restarted = [name for name, _ in before.items() - site.running().items() if not name.startswith("scheduler")]
        expect(not restarted, f"the change restarted {restarted}")
        for order in [ORCHESTRATORS[::-1], ORCHESTRATORS[1:]]:
            refused = cluster.attempt("env", "WAIT=2", *restart, *order)
            expect(refused.returncode == 1 and "disruption budget" in refused.stderr, f"not refused: {refused}")
        cluster.run(*restart, "robot-1", "robot-2")
        expect(site.priorities("robot-1", "robot-2") == {"slack"}, "the robot that is off holds the others back")
    cluster.run(*restart, *ORCHESTRATORS[::-1], "robot-3")
    expect(site.priorities(*ORCHESTRATORS, "robot-3") == {"slack"}, "the new settings have not arrived")
    expect(kubelets.fewest == 2, f"during the restarts only {kubelets.fewest} of 3 orchestrators were up")


def rejected(cluster: Cluster, overlay: str) -> set[str]:
    """The workloads of an overlay whose pods the namespace `strict` does not admit."""
    listed = cluster.run("kubectl", "apply", "-k", f"manifests/kubernetes/overlays/{overlay}", "--dry-run=server", "-o", "json")
    names = set()
    for workload in (one for one in json.loads(listed)["items"] if one["apiVersion"] == "apps/v1"):
        name, spec = workload["metadata"]["name"], workload["spec"]["template"]["spec"]
        for claim in (one["metadata"]["name"] for one in workload["spec"].get("volumeClaimTemplates", [])):
            spec.setdefault("volumes", []).append({"name": claim, "persistentVolumeClaim": {"claimName": claim}})
        try:
            cluster.ask("POST", "/api/v1/namespaces/strict/pods?dryRun=All", {"metadata": {"name": name}, "spec": spec})
        except urllib.error.HTTPError as error:
            said = error.read().decode()
            expect("violates PodSecurity" in said, f"{name}: {said}")
            names.add(name)
    return names


def pods_are_admitted_as_restricted(site: Site) -> None:
    """All but those that need their host. With certificates, a robot needs a folder there."""
    cluster, label = site.cluster, "pod-security.kubernetes.io/enforce"
    cluster.ask("POST", "/api/v1/namespaces", {"metadata": {"name": "strict", "labels": {label: "restricted"}}})
    until("the namespace is ready", lambda: cluster.ask("GET", "/api/v1/namespaces/strict/serviceaccounts")["items"])
    for overlay, expected in [("plain", ON_HOST), ("tls", ON_HOST | {"robot"})]:
        found = rejected(cluster, overlay)
        expect(found == expected, f"{overlay}: rejected are {sorted(found)}, and not {sorted(expected)}")
    cluster.run(site.fleetctl, "manifests", "site/site.toml", "--programs-only")
    cluster.run("kubectl", "apply", "-k", "manifests/kubernetes/overlays/plain")
    labels = cluster.ask("GET", "/api/v1/namespaces/fleet")["metadata"]["labels"]
    expect(labels.get(label) == "restricted", f"the namespace of the fleet's own programs has {labels}")
    cluster.run("sh", "manifests/restart.sh", "orchestrator-3", "robot-1")


def main(fleetctl: str, tools: str) -> int:
    """Runs all checks. The exit code is 1 if one fails."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    failures = 0
    with ExitStack() as stack:
        cluster = Cluster(stack, Path(stack.enter_context(tempfile.TemporaryDirectory())), Path(tools).resolve())
        kubelets = Kubelets(cluster)
        kubelets.start()
        stack.callback(kubelets.join)
        stack.callback(kubelets.ended.set)
        site = Site(cluster, kubelets, str(Path(fleetctl).resolve()))
        for check in [a_new_robot_restarts_nobody, new_settings_leave_two_orchestrators, pods_are_admitted_as_restricted]:
            try:
                check(site)
                print(f"ok    {check.__name__}", flush=True)
            except Failure as failure:
                print(f"FAIL  {check.__name__}: {failure}", flush=True)
                failures += 1
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) == 3 else __doc__)
