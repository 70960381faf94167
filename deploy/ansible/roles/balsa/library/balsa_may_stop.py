#!/usr/bin/python
"""Checks whether a node is safe to stop."""
from __future__ import annotations

from ansible.module_utils.balsa_conf import ask
from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = r"""
---
module: balsa_may_stop
short_description: Check whether a Balsa node is safe to stop
description:
  - Runs C(balsa cluster may-stop) with the address, password and certificates in the node's current configuration,
    not the new one. The password is not passed on the command line.
options:
  file:
    description: Path of the node's current configuration file.
    type: path
    required: true
  node:
    description: The name of the node.
    type: str
    required: true
author: The Balsa authors
"""


def main() -> None:
    """Reports whether the node may stop, or the reason why not."""
    module = AnsibleModule({"file": {"type": "path", "required": True}, "node": {"type": "str", "required": True}}, supports_check_mode=True)
    if module.check_mode:
        # A successful check takes the cluster's only restart lease for a minute.
        module.exit_json(changed=False, yes=True, msg="skipped in check mode")
    yes, said = ask(module, "may-stop", module.params["node"])
    module.exit_json(changed=False, yes=yes, msg=said)


if __name__ == "__main__":
    main()
