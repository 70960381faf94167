# tier-dir

config: {tier-dir: /tmp}
