---
argument_specs:
  main:
    short_description: A Balsa cluster of all hosts in group balsa
    options:
      balsa_package:
        type: str
        description: Local path or URL of a Balsa .deb or .tar.gz. If empty, the package balsa is installed from the hosts' repositories.
      balsa_package_checksum:
        type: str
        description: Checksum of balsa_package, as sha256:HEX, or as sha256:URL of a checksum list if the package is a URL.
      balsa_config:
        type: dict
        description: Directives and their values. A list produces one line per element.
      balsa_users:
        type: list
        elements: str
        description: ACL users, in the syntax of ACL SETUSER.
      balsa_port:
        type: int
        description: Port for clients.
      balsa_http_port:
        type: int
        description: HTTP port for probes and metrics.
      balsa_groups:
        type: int
        description: Number of Raft groups. A change reshards the cluster online. If unset, a new cluster has one group.
      balsa_remove:
        type: list
        elements: str
        description: Confirms the removal of these hosts, if several are missing from the inventory or a single host would remain.
      balsa_tier_size:
        type: raw
        description: The bytes of values that each node may keep on disk, such as 100gb. If empty, the disk tier is disabled.
      balsa_tier_dir:
        type: str
        description: Directory, such as the mount point of a local SSD, below which the tier has its files. If empty, they are in /var/lib/balsa.
      balsa_node_maxmemory:
        type: raw
        description: A memory limit below maxmemory for one host, such as 2gb.
      balsa_environment:
        type: dict
        description: Environment variables of the service, and of the backup and restore playbooks.
      balsa_java_opts:
        type: str
        description: Additional JVM options of the service.
      balsa_read_write_paths:
        type: list
        elements: str
        description: Additional directories that the service may write to.
      balsa_backup_environment:
        type: dict
        description: S3 credentials for the backup and restore playbooks, and for the service if balsa_config has backup-to.
      balsa_backup_key_file:
        type: path
        description: File on the control node with the key that encrypts backups.
      balsa_backup_alternate_key_files:
        type: list
        elements: path
        description: Files on the control node with further keys, which only decrypt.
      balsa_backup_verify_schedule:
        type: str
        description: A systemd calendar expression, such as daily, at which the first host verifies the newest backup.
      balsa_backup_verify_max_age:
        type: str
        description: The verification also fails if the newest recovery point is older than this.
      balsa_password:
        type: str
        description: Password of the default user.
      balsa_cluster_alternate_secret:
        type: str
        description: A second secret that the nodes accept while balsa_cluster_secret is being changed.
      balsa_cluster_secret:
        type: str
        description: Shared secret that authenticates nodes to each other.
      balsa_secrets:
        type: path
        description: Directory on the control node that stores the generated passwords and CA.
      balsa_tls:
        type: bool
        description: Whether client and cluster connections use TLS only.
      balsa_tls_files:
        type: dict
        description: Paths of ca, cert and key on the control node. If empty, a CA and certificates are generated for this cluster.
      balsa_address:
        type: str
        description: Address at which the other nodes reach this one.
      balsa_hosts_file:
        type: bool
        description: Whether the nodes' names are written into /etc/hosts.
      balsa_restart:
        type: bool
        description: Whether to do a rolling restart even if nothing else changes.
      balsa_ready_seconds:
        type: int
        description: Time to wait for a node to catch up and become ready.
