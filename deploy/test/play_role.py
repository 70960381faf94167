"""The Ansible role on three Debian machines."""

from __future__ import annotations

import functools
import hashlib
import http.server
import json
import os
import re
import shutil
import subprocess
import threading
from pathlib import Path

from rig import Load, Machine, Network, Redis, answers, certificates, maxmemory, run, until

HOSTS = ["db1", "db2", "db3"]
# Has every character that needs quoting in an environment file.
S3_SECRET = 's3 "se\\cret" $HOME `id`'
# The machines share a few cores, which is no reason to elect another leader.
BASE: dict[str, object] = {"warm-up": "no", "election-timeout-millis": 3000, "election-spread-millis": 1000}


def config(**directives: object) -> list[str]:
    """Returns the arguments that set balsa_config."""
    return ["-e", json.dumps({"balsa_config": BASE | {name.replace("_", "-"): value for name, value in directives.items()}})]


USUAL = config(maxmemory="100mb", databases=20)


class Play:
    """The machines, and what Ansible needs to reach them."""

    def __init__(self, top: Path, network: Network) -> None:
        self.top, self.network = top, network
        self.work = top / "deploy/target/play"
        self.debian = self.work / "debian"
        self.machines = [Machine(network, name, self.debian, self.work / "machines") for name in HOSTS]
        self.removed: list[Machine] = []
        self.inventory = self.work / "inventory"
        self.env = os.environ | {"ANSIBLE_HOST_KEY_CHECKING": "false", "ANSIBLE_NOCOLOR": "1", "ANSIBLE_PIPELINING": "1", "ANSIBLE_GATHER_SUBSET": "min",
                                 "ANSIBLE_SSH_ARGS": "-o ControlMaster=auto -o ControlPersist=60s -o UserKnownHostsFile=/dev/null"}

    def boot(self) -> None:
        """Fresh machines."""
        shutil.rmtree(self.work / "machines", ignore_errors=True)
        shutil.rmtree(self.inventory, ignore_errors=True)
        (self.inventory / "group_vars").mkdir(parents=True)
        (self.inventory / "group_vars/balsa.json").write_text(json.dumps({"balsa_config": BASE}))
        (self.work / "machines/backups").mkdir(parents=True)
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(self.inventory / "key"))
        for number, machine in enumerate(self.machines, 1):
            self.boot_one(number, machine)
        self.take_stock()

    def boot_one(self, number: int, machine: Machine) -> None:
        upper = machine.work / "upper"
        (upper / "root/.ssh").mkdir(parents=True)
        (upper / "root").chmod(0o700)
        shutil.copy(self.inventory / "key.pub", upper / "root/.ssh/authorized_keys")
        # As Debian's installer leaves it: the own name leads to loopback.
        (upper / "etc").mkdir()
        (upper / "etc/hosts").write_text(f"127.0.0.1 localhost\n127.0.1.1 {machine.name}\n")
        machine.start(number, ["sh", "-c", "mkdir -p /run/sshd && exec /usr/sbin/sshd -D -e -o UsePAM=no"],
                      mounts={"/backups": self.work / "machines/backups"})

    def add(self, name: str) -> None:
        """Puts a fresh machine into the inventory."""
        self.machines.append(Machine(self.network, name, self.debian, self.work / "machines"))
        self.boot_one(len(self.machines), self.machines[-1])
        self.take_stock()

    def remove(self, name: str) -> None:
        """Takes a machine out of the inventory, which goes on running."""
        gone = next(machine for machine in self.machines if machine.name == name)
        self.machines.remove(gone)
        self.removed.append(gone)
        self.take_stock()

    def take_stock(self) -> None:
        """Writes the inventory."""
        (self.inventory / "hosts").write_text("[balsa]\n" + "".join(
            f"{machine.name} ansible_host={machine.address}\n" for machine in self.machines) + "[all:vars]\nansible_user=root\n"
            f"ansible_ssh_private_key_file={self.inventory}/key\nansible_python_interpreter=/usr/bin/python3\n")

    def ansible(self, *words: str, good: bool = True, playbook: str = "balsa.yml") -> str:
        """Runs the playbook, and gives what it said."""
        log = self.work / "ansible.log"
        with log.open("w") as out:
            done = subprocess.run(["ansible-playbook", "-i", str(self.inventory / "hosts"), str(self.top / "deploy/ansible" / playbook), *words],
                                  env=self.env, stdout=out, stderr=out, check=False)
        said = log.read_text()
        if (done.returncode == 0) != good:
            raise SystemExit(said[-6000:] + f"\nansible-playbook ended with {done.returncode}")
        return said

    def refuses(self, reason: str, *words: str, playbook: str = "balsa.yml") -> None:
        """Checks that the playbook fails for this reason, and stops no node."""
        before = self.started()
        said = self.ansible(*words, good=False, playbook=playbook)
        if reason not in said or before != self.started():
            raise SystemExit(f"{said[-6000:]}\nexpected '{reason}', and no restart")
        print("refused without a restart:", reason)

    def status(self) -> dict:
        """Returns the output of balsa status, whose exit code also reports problems that do not matter here."""
        return json.loads(run("ssh", "-i", str(self.inventory / "key"), "-o", "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null", "-q",
                              f"root@{self.machines[0].address}", "read -r REDISCLI_AUTH; export REDISCLI_AUTH; balsa status --json",
                              input=self.password() + "\n", stdout=subprocess.PIPE, check=False).stdout)

    def password(self) -> str:
        return (self.inventory / "balsa-secrets/password").read_text().strip()

    def started(self) -> list[str]:
        """Which process each node is: another one after a restart."""
        return [re.findall("run_id:(\\w+)", Redis(machine.address, self.password()).call("INFO", "server"))[0] for machine in self.machines]


class Lookout(threading.Thread):
    """Reads the command lines of all machines, as anybody on them could, and keeps those with a secret."""

    def __init__(self, secrets: Path) -> None:
        super().__init__(daemon=True)
        self.secrets, self.ends = secrets, threading.Event()
        self.found: set[str] = set()

    def run(self) -> None:
        while not self.ends.wait(0.1):
            words = [file.read_bytes().strip() for file in self.secrets.glob("*") if file.name in ("password", "cluster-secret")] + [b"cret\" $HOME"]
            for line in Path("/proc").glob("[0-9]*/cmdline"):
                try:
                    text = line.read_bytes()
                except OSError:
                    continue
                # The front is started by this play, not by the role.
                if any(word and word in text for word in words) and b"BALSA_MASTERAUTH" not in text:
                    self.found.add(text.replace(b"\0", b" ").decode(errors="replace")[:300])

    def judge(self) -> None:
        self.ends.set()
        self.join()
        if self.found:
            raise SystemExit("a secret stood in a command line: " + "; ".join(self.found))
        print("no secret stood in a command line")


def next_version(deb: Path) -> Path:
    """The same package, said to be a later one."""
    root = deb.parent / "next"
    shutil.rmtree(root, ignore_errors=True)
    run("dpkg-deb", "-R", str(deb), str(root))
    version = (root / "usr/lib/balsa/version").read_text().strip()
    (root / "usr/lib/balsa/version").unlink()
    (root / "usr/lib/balsa/version").write_text(version + "+next\n")
    control = root / "DEBIAN/control"
    control.write_text(control.read_text().replace(f"Version: {version}", f"Version: {version}+next"))
    file = deb.with_name(deb.name.replace(version, version + "+next"))
    run("dpkg-deb", "--root-owner-group", "-Znone", "--build", str(root), str(file), stdout=subprocess.DEVNULL)
    shutil.rmtree(root)
    return file


def changed(output: str) -> int:
    return sum(int(number) for number in re.findall(r"changed=(\d+)", output))


def packages(top: Path) -> list[Path]:
    """Those that next_version has not made, the newest last."""
    files = [file for file in (top / "deploy/target").glob("balsa_*.deb") if "+next" not in file.name]
    return sorted(files, key=lambda file: file.stat().st_mtime)


def prepare(top: Path) -> None:
    """A package, and a Debian that has what Ansible wants of a host."""
    run(str(top / "deploy/package/build"), "deb", "tar")
    debian = top / "deploy/target/play/debian"
    if not (debian / "done").exists():
        shutil.rmtree(debian, ignore_errors=True)
        debian.parent.mkdir(parents=True, exist_ok=True)
        run("mmdebstrap", "--quiet", "--variant=apt", "--dpkgopt=force-unsafe-io",
            "--include=openssh-server,python3-apt,init-system-helpers,sysvinit-utils,procps", "bookworm", str(debian))
        (debian / "done").touch()


def play(top: Path) -> None:
    deb = packages(top)[-1]
    later = next_version(deb)
    with Network(0) as network:
        play, front = Play(top, network), None
        try:
            play.boot()
            given = ["-e", f"balsa_package={deb}"]
            look = ["--check", "--diff"]
            said = play.ansible(*given, *look)
            if "+cluster-members db1,db2,db3" not in said or play.password() in said or (play.machines[0].work / "upper/etc/balsa").exists():
                raise SystemExit("a run that only looks must say what it would do, keep secrets and change nothing:\n" + said[-6000:])
            lookout = Lookout(play.inventory / "balsa-secrets")
            lookout.start()
            play.ansible(*given)
            address = play.machines[0].address
            print("formed:", Redis(address, play.password()).call("SET", "greeting", "hello"))

            again = changed(play.ansible(*given))
            print(f"second run: changed={again}")
            if again:
                raise SystemExit("the second run changes something")
            # Who gave the package once need not give it again.
            if changed(play.ansible(*look)):
                raise SystemExit("a run that only looks finds something to change")

            front = start_front(play)
            load = Load(front.address, play.password())
            load.start()
            before = play.started()
            said = play.ansible(*given, *look, *config(maxmemory="100mb"))
            if "+maxmemory 100mb" not in said or play.password() in said:
                raise SystemExit("a run that only looks must say what it would change, and keep secrets:\n" + said[-6000:])
            play.ansible(*given, *config(maxmemory="100mb"), "-e", "balsa_groups=2")
            expect_groups(play, 2)
            memory = {maxmemory(machine.address, play.password()) for machine in play.machines}
            print(f"live directive: {memory}, restarted: {before != play.started()}")
            if memory != {100 << 20} or before != play.started():
                raise SystemExit("maxmemory and the number of groups need no restart")
            play.ansible(*given, *USUAL)
            print("directive that counts from the start on: restarted", sum(a != b for a, b in zip(before, play.started())))

            back_up_and_restore(play)
            upgrade(play, later)
            given = ["-e", f"balsa_package={later}"]

            before = play.started()
            play.ansible(*given, *config(databases=0), good=False)
            play.ansible(*given, "-e", "balsa_port=7000", good=False)
            print("what is wrong is refused, restarted:", before != play.started())
            if before != play.started():
                raise SystemExit("no node may stop for what it would refuse")

            # The value is valid, but the directory does not exist, which only a start reveals.
            play.ansible(*given, *config(unixsocket="/missing/balsa.sock"), "-e", "balsa_ready_seconds=30", good=False)
            left = [machine.name for machine in play.machines if answers(machine.address, play.password())]
            print("a node that does not come back: the run ends, and these serve:", left)
            if len(left) != 2:
                raise SystemExit("the others must be left as they were")
            play.ansible(*given, *USUAL)
            print("mended:", len(play.started()), "nodes")
            replace_hosts(play, given)
            load.judge()
            lookout.judge()

            tar = next(deb.parent.glob(f"balsa-{deb.name.split('_')[1]}-linux-*.tar.gz"))
            print("TLS and the tar instead, all at once:", turn_tls_on(play, ["-e", f"balsa_package={tar}"]))
        finally:
            if front:
                front.stop()
            for machine in [*play.machines, *play.removed]:
                machine.stop()
    print("role: good")


def expect_groups(play: Play, count: int) -> None:
    groups = len(play.status()["groups"])
    print("groups:", groups)
    if groups != count:
        raise SystemExit(f"expected {count} groups")


def service_process(machine: Machine) -> Path:
    """Returns the directory of the service's process in the machine's /proc."""
    root = Path(f"/proc/{machine.inside()}/root")
    return root / "proc" / (root / "run/balsa.pid").read_text().strip()


def back_up_and_restore(play: Play) -> None:
    """Gives the service its environment, JVM options and a key, and restores an encrypted backup."""
    key = play.inventory / "backup.key"
    key.write_bytes(os.urandom(32))
    variables = play.inventory / "backup.json"
    variables.write_text(json.dumps({
        "balsa_config": BASE | {"maxmemory": "100mb", "databases": 20, "backup-to": "/backups/continuous"}, "balsa_backup_key_file": str(key),
        "balsa_backup_environment": {"AWS_SECRET_ACCESS_KEY": S3_SECRET}, "balsa_environment": {"TZ": "Asia/Tokyo"}, "balsa_java_opts": "-Xmx900m",
        "balsa_backup_to": "/backups/manual"}))
    given = ["-e", f"@{variables}"]
    play.refuses("Unrecognized VM option", *given, "-e", "balsa_java_opts=-XX:+Misspelled")
    said = play.ansible(*given, "--diff")
    for machine in play.machines:
        process = service_process(machine)
        environment = set((process / "environ").read_text().split("\0"))
        if not {f"AWS_SECRET_ACCESS_KEY={S3_SECRET}", "TZ=Asia/Tokyo"} <= environment or "-Xmx900m" not in (process / "cmdline").read_text():
            raise SystemExit(f"the service on {machine.name} lacks its environment or its JVM options")
    if "$HOME" in said or changed(play.ansible(*given)):
        raise SystemExit("the diff shows a secret, or a second run changes something")

    play.ansible(*given, playbook="backup.yml")
    for name in ("manual", "continuous"):
        directory = play.work / "machines/backups" / name
        until(f"the {name} backup", 120, lambda: any(directory.rglob("*.rdb")))
        if not next(directory.rglob("*.rdb")).read_bytes().startswith(b"BALSASEALED"):
            raise SystemExit(f"the {name} backup is not encrypted")
    redis = Redis(play.machines[0].address, play.password())
    redis.call("DEL", "greeting")
    given += ["-e", "balsa_restore_missing_only=true"]
    play.refuses("--key-file", *given, "-e", "balsa_backup_key_file=", playbook="restore.yml")
    new_key = play.inventory / "new.key"
    new_key.write_bytes(os.urandom(32))
    rotated = json.dumps({"balsa_backup_key_file": str(new_key), "balsa_backup_alternate_key_files": [str(key)]})
    play.ansible(*given, "-e", rotated, playbook="restore.yml")
    if redis.call("GET", "greeting") != "hello":
        raise SystemExit("the encrypted backup was not restored")
    print("the service has its environment and JVM options, and an encrypted backup is restored")


def upgrade(play: Play, package: Path) -> None:
    """Upgrades from a URL, after attempts with a wrong checksum and with a truncated file."""
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=str(package.parent))
    with http.server.ThreadingHTTPServer((f"{play.network.subnet}.254", 0), handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        given = USUAL
        url = f"balsa_package=http://{play.network.subnet}.254:{server.server_port}/{package.name}"
        play.refuses("did not match", *given, "-e", url, "-e", "balsa_package_checksum=sha256:" + "0" * 64)
        truncated = play.inventory / package.name
        truncated.write_bytes(package.read_bytes()[:1 << 20])
        play.refuses("differs from balsa_package_checksum", *given, "-e", f"balsa_package={truncated}", "-e", "balsa_package_checksum=sha256:" + "0" * 64)
        play.refuses("dpkg-deb", *given, "-e", f"balsa_package={truncated}")
        play.ansible(*given, "-e", url, "-e", "balsa_package_checksum=sha256:" + hashlib.sha256(package.read_bytes()).hexdigest())
        server.shutdown()
    versions = {node["version"] for node in play.status()["nodes"]}
    print("upgraded to", versions)
    if not all(version.startswith(package.name.split("_")[1]) for version in versions):
        raise SystemExit("the nodes must report the version of the new package")
    if any(b"AWS_" in (service_process(machine) / "environ").read_bytes() for machine in play.machines):
        raise SystemExit("the service keeps variables that were removed")


def replace_hosts(play: Play, given: list[str]) -> None:
    """Grows to five hosts, and removes two. Incomplete inventories must remove none."""
    given = [*given, *USUAL]
    everything = play.machines
    play.machines = everything[:1]
    play.take_stock()
    play.refuses("no failure tolerance", *given)
    play.refuses("cannot shrink to one node", *given, "-e", "balsa_remove=db2,db3")
    play.machines = everything
    play.add("db4")
    play.add("db5")
    name_hosts(play)
    play.ansible(*given)
    expect_groups(play, 2)
    play.remove("db2")
    play.remove("db5")
    play.refuses("-e balsa_remove=db2,db5", *given, "-e", "balsa_remove=db2")
    if len(play.status()["nodes"]) != 5:
        raise SystemExit("an unconfirmed removal changed the cluster")
    given += ["-e", "{balsa_remove: [db2, db5]}"]
    play.ansible(*given)
    serving = [machine.name for machine in [*play.machines, *play.removed] if answers(machine.address, play.password())]
    print("db4 instead of db2: these serve:", serving)
    if serving != ["db1", "db3", "db4"] or changed(play.ansible(*given)):
        raise SystemExit("the new host must have taken the old one's place, and a second run change nothing")


def turn_tls_on(play: Play, given: list[str]) -> str:
    """What the role says is to be done for it, and then a change that goes round."""
    given = [*given, "-e", "balsa_tls=true"]
    said = play.ansible(*given, good=False)
    if "Stop them all" not in said:
        raise SystemExit(said[-6000:])
    run("ansible", "-i", str(play.inventory / "hosts"), "balsa", "-b", "-m", "service", "-a", "name=balsa state=stopped",
        env=play.env, stdout=subprocess.DEVNULL)
    play.ansible(*given)
    secrets = play.inventory / "balsa-secrets"
    Redis.tls = certificates(secrets / "ca.crt", secrets / "db1.crt", secrets / "db1.key")
    before = play.started()
    play.ansible(*given, *config(databases=30))
    restarted = sum(a != b for a, b in zip(before, play.started()))
    if restarted != 3 or changed(play.ansible(*given, *config(databases=30))):
        raise SystemExit(f"{restarted} nodes restarted, or a second run changed something")
    return Redis(play.machines[0].address, play.password()).call("GET", "greeting")


def name_hosts(play: Play) -> Path:
    """What the front knows as /etc/hosts."""
    hosts = play.work / "front-hosts"
    hosts.write_text("".join(f"{machine.address} {machine.name}\n" for machine in [*play.machines, *play.removed]))
    return hosts


def start_front(play: Play) -> Machine:
    """A proxy on a machine of its own, which lives all the time and knows the nodes by their names."""
    front = Machine(play.network, "front", play.debian, play.work / "machines")
    hosts = name_hosts(play)
    secrets = play.inventory / "balsa-secrets"
    front.start(9, ["/opt/balsa/balsa", "proxy", "--warm-up", "no", "--bind", "*", "--seeds", *[f"{name}:6479" for name in HOSTS]], hosts=hosts,
                env={"BALSA_MASTERAUTH": (secrets / "cluster-secret").read_text().strip(), "BALSA_REQUIREPASS": play.password()},
                mounts={"/opt/balsa": play.top / "deploy/target/balsa"})
    until("the front", 600, lambda: answers(front.address, play.password()))
    return front
