#!/usr/bin/python
"""Reconfigures a running node with CONFIG SET where possible."""
from __future__ import annotations

import os
import socket
import ssl

from ansible.module_utils.balsa_conf import address, directives
from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = r"""
---
module: balsa_set
short_description: Reconfigure a running Balsa node without a restart, if every change allows it
description:
  - Compares the current configuration file with the desired one and sends the differences to that node alone, in one command.
  - If a directive requires a restart, nothing is changed and C(restart) is true. Invalid values fail the task
    before any node is stopped.
  - The file is not written. C(--diff) shows its changes with secrets masked.
options:
  file:
    description: Path of the node's current configuration file, which may not exist.
    type: path
    required: true
  wanted:
    description: The desired content of the file.
    type: str
    required: true
  running:
    description: Whether the node is running. If not, the changes are only reported.
    type: bool
    default: true
  restart:
    description: Whether the node will be restarted anyway, which makes CONFIG SET unnecessary.
    type: bool
    default: false
  service_changes:
    description: Whether the settings of the service change. The node is then restarted, but the directives are still validated.
    type: bool
    default: false
author: The Balsa authors
"""

SECRETS = ("requirepass", "cluster-secret", "cluster-alternate-secret", "masterauth", "user", "tls-key-file-pass", "tls-client-key-file-pass")


def shown(text: str, before: str) -> str:
    """Masks the secrets in the text, marking those that are new."""
    lines = []
    for line in text.splitlines():
        name = line.split(" ", 1)[0]
        if name.lower() in SECRETS:
            line = f"{name} ({'secret' if line in before.splitlines() else 'new secret'})"
        lines.append(line + "\n")
    return "".join(lines)


class Node:
    """A RESP connection to a node."""

    def __init__(self, now: dict[str, list[str]]) -> None:
        host, port, tls = address(now)
        link = socket.create_connection((host, port), timeout=10)
        if tls:
            context = ssl.create_default_context(cafile=now["tls-ca-cert-file"][-1])
            # Node addresses can change, so the host name is not verified.
            context.check_hostname = False
            context.load_cert_chain(now["tls-cert-file"][-1], now["tls-key-file"][-1])
            link = context.wrap_socket(link)
        self.link = link.makefile("rwb")

    def call(self, *words: str) -> str:
        """Returns the first line of the reply; errors start with a minus sign."""
        parts = [word.encode() for word in words]
        self.link.write(b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts))
        self.link.flush()
        return self.link.readline().decode().strip()

    def log_in(self, passwords: list[str]) -> str | None:
        """Authenticates with the first valid password and returns it."""
        return next((password for password in passwords if not password or self.call("AUTH", password).startswith("+")), None)

    def objection(self, name: str, value: str) -> str:
        """Returns why a value is invalid, or an empty string. Nothing is set: the server validates the value and then rejects the duplicate."""
        reply = self.call("CONFIG", "SET", name, value, name, value)
        return "" if "duplicate parameter" in reply else reply[1:]


def change(module: AnsibleModule, now: dict[str, list[str]], wanted: dict[str, list[str]], names: set[str]) -> bool:
    """Applies all differences or none. Returns whether the node must be restarted."""
    # Removed directives and directives with several lines take effect only on a restart.
    values = {name: wanted[name][0] for name in sorted(names) if len(wanted.get(name, [])) == 1}
    restart = module.params["restart"] or module.params["service_changes"] or len(values) < len(names)
    node = Node(now)
    password = node.log_in([now.get("requirepass", [""])[-1], wanted.get("requirepass", [""])[-1]])
    if password is None:
        module.fail_json(msg="the node accepts neither the password in its file nor balsa_password, which must be the current password. Nothing was changed")
    if values.get("requirepass") == password:
        del values["requirepass"]
    # A new release may accept directives that the running one does not.
    for name, value in [] if module.params["restart"] else list(values.items()):
        objection = node.objection(name, value)
        if "it has no effect here" in objection:
            # The directive is ignored, but allowed in the file.
            del values[name]
        elif "immutable" in objection:
            restart = True
        elif objection:
            module.fail_json(msg=f"the node rejected the change and keeps its current configuration: {objection}")
    if restart and "requirepass" in values:
        module.fail_json(msg="a new password is applied without a restart and must reach all nodes before any of them stops: "
                             "change balsa_password in a separate run, then the rest. Nothing was changed")
    if values and not restart and not module.check_mode:
        words = [word for pair in values.items() for word in pair]
        # CONFIG SET would override the files of all nodes. In older releases, it changes one node.
        reply = node.call("BALSA", "CONFIG", "LOCAL", *words)
        if "unknown subcommand" in reply or reply.startswith("-NOPERM"):
            reply = node.call("CONFIG", "SET", *words)
        if not reply.startswith("+"):
            module.fail_json(msg=f"the node rejected the change and keeps its current configuration: {reply[1:]}")
    return restart


def main() -> None:
    """Reports the changes and whether the node must be restarted."""
    module = AnsibleModule(
        {
            "file": {"type": "path", "required": True},
            "wanted": {"type": "str", "required": True, "no_log": True},
            "running": {"type": "bool", "default": True},
            "restart": {"type": "bool", "default": False},
            "service_changes": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    name, before, text = module.params["file"], "", module.params["wanted"]
    if os.path.exists(name):
        with open(name, encoding="utf-8") as file:
            before = file.read()
    now, wanted = directives(before), directives(text)
    names = {each for each in now.keys() | wanted.keys() if now.get(each) != wanted.get(each)}
    restart = module.params["restart"] or module.params["service_changes"]
    # A running node uses the membership stored in the cluster.
    counting = names - {"cluster-members"}
    if counting and module.params["running"]:
        try:
            restart = change(module, now, wanted, counting)
        except OSError:
            # The node is unreachable, so a restart costs no availability.
            restart = True
    module.exit_json(changed=bool(names), restart=restart, diff={
        "before": shown(before, before), "after": shown(text, before), "before_header": name, "after_header": name})


if __name__ == "__main__":
    main()
