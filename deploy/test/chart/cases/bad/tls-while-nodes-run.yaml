# tls.enabled cannot be changed by a rolling update
# upgrade
tls: {enabled: true}
