"""What the Helm chart renders, done by this process as Kubernetes would: three nodes and a proxy from the image, with probes and new addresses."""

from __future__ import annotations

import base64
import json
import shutil
import signal
import subprocess
import tarfile
from pathlib import Path

import yaml  # type: ignore[import]
from rig import Load, Machine, Network, Redis, answers, certificates, maxmemory, run, until

# What `machines chart-tls` adds to the values.
TLS = False

# Of the service in the namespace that chart.sh renders for.
NAMES = "balsa-nodes.shop.svc"


def content(tar: tarfile.TarFile, name: str) -> bytes:
    file = tar.extractfile("./" + name)
    assert file
    return file.read()


class Image:
    """The image's files and what it starts."""

    def __init__(self, file: Path, work: Path) -> None:
        self.root = work / "image"
        shutil.rmtree(self.root, ignore_errors=True)
        self.root.mkdir(parents=True)
        with tarfile.open(file) as tar:
            manifest = json.loads(content(tar, "manifest.json"))[0]
            self.config = json.loads(content(tar, manifest["Config"]))["config"]
            for layer in manifest["Layers"]:
                part = work / "layer.tar"
                part.write_bytes(content(tar, layer))
                run("tar", "-xpf", str(part), "-C", str(self.root))
                part.unlink()

    def command(self, container: dict) -> list[str]:
        start = container.get("command", self.config.get("Entrypoint") or [])
        return start + container.get("args", [] if "command" in container else self.config.get("Cmd") or [])

    def environment(self) -> dict[str, str]:
        return dict(word.split("=", 1) for word in self.config.get("Env") or [])


class Pod:
    """One pod of a rendered template. Each start gives it another address."""

    numbers = iter(range(1, 254))

    def __init__(self, network: Network, name: str, template: dict, objects: dict, image: Image, work: Path) -> None:
        self.name, self.image, self.hosts = name, image, work / "hosts"
        self.take(template, objects)
        self.machine = Machine(network, name, image.root, work / "pods")
        self.volumes = work / "volumes" / name
        self.user = self.spec["securityContext"]["runAsUser"]
        if self.container["securityContext"]["readOnlyRootFilesystem"] is not True:
            raise SystemExit("the root must be read-only")

    def take(self, template: dict, objects: dict) -> None:
        """What it is from the next start on."""
        self.template, self.spec, self.objects = template, template["spec"], objects
        self.container = self.spec["containers"][0]

    def start(self) -> None:
        mounts = {mount["mountPath"]: self.volume(mount["name"]) for mount in self.container["volumeMounts"]}
        env = self.image.environment() | {"HOSTNAME": self.name} | {entry["name"]: entry["value"] for entry in self.container["env"]}
        self.machine.start(next(self.numbers), self.image.command(self.container), hosts=self.hosts, env=env, mounts=mounts,
                           user=self.user, read_only=True, keep=False)
        self.publish(f"{self.machine.address} {self.name} {self.name}.{NAMES}")

    def publish(self, line: str) -> None:
        """What a name server would say of it. In place, because the file is mounted."""
        others = [entry for entry in self.hosts.read_text().splitlines() if not entry.endswith(f" {self.name}.{NAMES}")]
        self.hosts.write_text("\n".join([*others, line]) + "\n")

    def claimed(self) -> str:
        """The size of the volume that it claims."""
        return self.objects["PersistentVolumeClaim", f"data-{self.name}"]["spec"]["resources"]["requests"]["storage"]

    def grow(self) -> None:
        """What a storage class with allowVolumeExpansion does when a claim asks for more."""
        run("mount", "-o", f"remount,size={self.claimed().removesuffix('i')}", str(self.volumes / "data"))

    def volume(self, name: str) -> Path:
        place = self.volumes / name
        place.mkdir(parents=True, exist_ok=True)
        source: dict = next((volume for volume in self.spec["volumes"] if volume["name"] == name), {})
        if name == "data" and not place.is_mount():
            run("mount", "-t", "tmpfs", "-o", f"size={self.claimed().removesuffix('i')}", "tmpfs", str(place))
        if "configMap" in source:
            for file, text in self.objects["ConfigMap", source["configMap"]["name"]]["data"].items():
                (place / file).write_text(text)
        elif "secret" in source:
            for file, text in self.objects["Secret", source["secret"]["secretName"]]["data"].items():
                (place / file).write_bytes(base64.b64decode(text))
        run("chown", "-R", f"{self.user}:{self.user}", str(place))
        return place

    def is_ready(self) -> bool:
        if self.machine.ended() is not None:
            raise SystemExit(f"{self.name} ended: " + (self.machine.work / "log").read_text()[-2000:])
        probe = self.container["readinessProbe"]["httpGet"]
        return self.machine.http(probe["path"], scheme=probe["scheme"].lower())[0] == 200

    def remove(self) -> None:
        """With its volume."""
        self.machine.stop()
        run("umount", str(self.volumes / "data"), check=False, stderr=subprocess.DEVNULL)

    def end(self) -> None:
        """As a kubelet ends it: what preStop says, SIGTERM, and a grace period in which it must be done."""
        if "lifecycle" in self.container:
            print(f"{self.name} may stop:", self.machine.execute(self.container["lifecycle"]["preStop"]["exec"]["command"], self.user))
        self.machine.signal(signal.SIGTERM)
        until(f"{self.name} ends in its grace period", self.spec["terminationGracePeriodSeconds"], lambda: self.machine.ended() is not None)
        status = self.machine.ended()
        if status:
            raise SystemExit(f"{self.name} ended with {status}: " + (self.machine.work / "log").read_text()[-2000:])
        self.machine.stop()


def archives(top: Path) -> list[Path]:
    """Images, the newest last."""
    return sorted((top / "deploy/target").glob("*-image-*.tar"), key=lambda file: file.stat().st_mtime)


def prepare(top: Path) -> None:
    """An image, and the rendered chart."""
    if not archives(top):
        run(str(top / "deploy/package/build"), "image")
    work = top / "deploy/target/play-chart"
    shutil.rmtree(work, ignore_errors=True)
    work.mkdir(parents=True)
    upgrade = ", maxmemory: 200mb"
    before: list[str] = []
    for name, nodes, size, more in [("installed", 3, "600Mi", ""), ("upgraded", 3, "1200Mi", upgrade), ("more", 5, "1200Mi", upgrade), ("fewer", 3, "1200Mi", upgrade)]:
        values = work / f"{name}-values.yaml"
        # A busy machine, such as that of a test, is no reason to elect another leader.
        values.write_text("proxy: {replicas: 1}\nconfig: {election-timeout-millis: 3000, election-spread-millis: 1000" + more + "}\n" + "tls: {enabled: true}\n" * TLS
                          + f"storage: {{size: {size}}}\nreplicas: {nodes}\n")
        run(str(top / "deploy/test/chart.sh"), str(values), str(work / f"{name}.yaml"), *before)
        before = [str(values)]


def rendered(file: Path) -> dict:
    """The objects by kind and name."""
    return {(part["kind"], part["metadata"]["name"]): part for part in yaml.safe_load_all(file.read_text()) if part}


def check_upgrade(installed: dict, upgraded: dict) -> None:
    """Kubernetes refuses any other change of a StatefulSet, and of a claim."""
    for (kind, name), before in installed.items():
        after = upgraded[kind, name]["spec"] if kind in ("StatefulSet", "PersistentVolumeClaim") else {}
        free = {"StatefulSet": {"replicas", "template", "updateStrategy", "minReadySeconds"}, "PersistentVolumeClaim": {"resources"}}.get(kind, set())
        for field in after.keys() - free:
            if before["spec"].get(field) != after[field]:
                raise SystemExit(f"an upgrade cannot change {field} of {kind} {name}")


def fill_and_grow(nodes: list[Pod], front: Pod, password: str, upgraded: dict) -> None:
    """Volumes that are full refuse writes, and take them again once they are larger, without a restart."""
    for pod in nodes:
        # All but 50 MB: a node takes no writes with less than disk-reserve-bytes.
        free = shutil.disk_usage(pod.volumes / "data").free
        run("fallocate", "-l", str(free - (50 << 20)), str(pod.volumes / "data" / "filler"))
    until("full volumes refuse writes", 60, lambda: "MISCONF" in refusal(front.machine.address, password))
    for pod in nodes:
        pod.take(pod.template, upgraded)
        pod.grow()
    until("larger volumes take writes", 60, lambda: not refusal(front.machine.address, password))
    print(f"volumes grown to {nodes[0].claimed()} while the nodes ran: writes are taken again")
    for pod in nodes:
        (pod.volumes / "data" / "filler").unlink()


def remove_last(hook: Pod) -> None:
    """Runs what Helm runs before an upgrade to fewer nodes; twice, as when an upgrade is tried again."""
    for _ in range(2):
        hook.start()
        until("the last nodes are removed", 900, lambda: hook.machine.ended() is not None)
        if hook.machine.ended():
            raise SystemExit("nodes were not removed: " + (hook.machine.work / "log").read_text()[-2000:])
        hook.machine.stop()
    print((hook.machine.work / "log").read_text(), end="")


def refusal(host: str, password: str) -> str:
    """What the error of a write says; empty if there is none."""
    try:
        Redis(host, password).call("SET", "room", "yes")
        return ""
    except (OSError, RuntimeError) as error:
        return str(error) or "closed"


def play(top: Path) -> None:
    work = top / "deploy/target/play-chart"
    image = Image(archives(top)[-1], work)
    objects = rendered(work / "installed.yaml")
    # Helm keeps the secrets, which chart.sh looks after.
    secrets = {key: part for key, part in objects.items() if key[0] == "Secret"}
    upgraded, more, fewer = (rendered(work / f"{name}.yaml") | secrets for name in ("upgraded", "more", "fewer"))
    check_upgrade(objects, upgraded)
    (work / "hosts").write_text("127.0.0.1 localhost\n")
    network = Network(1)
    nodes = objects["StatefulSet", "balsa"]["spec"]
    pods = [Pod(network, f"balsa-{i}", nodes["template"], objects, image, work) for i in range(nodes["replicas"])]
    front = Pod(network, "balsa-proxy", objects["Deployment", "balsa-proxy"]["spec"]["template"], objects, image, work)
    password = base64.b64decode(objects["Secret", "balsa-auth"]["data"]["password"]).decode()
    if TLS:
        for file, text in objects["Secret", "balsa-tls"]["data"].items():
            (work / file).write_bytes(base64.b64decode(text))
        Redis.tls = certificates(work / "ca.crt", work / "tls.crt", work / "tls.key")
        # It is for names, and this process knows addresses.
        Redis.tls.check_hostname = False
    with network:
        try:
            for pod in [*pods, front]:
                pod.start()
            for pod in [*pods, front]:
                until(f"{pod.name} is ready", 900, pod.is_ready)
            until("the service answers", 60, lambda: answers(front.machine.address, password))
            print("installed:", Redis(front.machine.address, password).call("SET", "greeting", "hello"))
            fill_and_grow(pods, front, password, upgraded)
            load = Load(front.machine.address, password)
            load.start()

            for pod in reversed(pods):
                before = pod.machine.address
                pod.end()
                pod.take(upgraded["StatefulSet", "balsa"]["spec"]["template"], upgraded)
                pod.start()
                until(f"{pod.name} is ready again", 900, pod.is_ready)
                if maxmemory(pod.machine.address, password) != 200 << 20:
                    raise SystemExit(f"{pod.name} has not what the upgrade brings")
                print(f"upgraded: {pod.name}, {before} -> {pod.machine.address}")

            for i in range(len(pods), more["StatefulSet", "balsa"]["spec"]["replicas"]):
                pods.append(Pod(network, f"balsa-{i}", more["StatefulSet", "balsa"]["spec"]["template"], more, image, work))
                pods[i].start()
            for pod in pods:
                until(f"{pod.name} is ready", 900, pod.is_ready)
            remove_last(Pod(network, "balsa-fewer", fewer["Pod", "balsa-fewer-nodes"], fewer, image, work))
            for pod in pods[nodes["replicas"]:]:
                until(f"{pod.name} has stopped", 60, lambda: pod.machine.ended() is not None)
            load.judge()

            pods[0].machine.stop()
            print("killed one:", Redis(front.machine.address, password).call("SET", "greeting", "still here"))
            pods[0].start()
            until("it is ready again", 900, pods[0].is_ready)
        finally:
            for pod in [*pods, front]:
                pod.remove()
    print("chart: good")
