tier: {size: 100Gi, volume: ephemeral, className: local-ssd}
storage: {size: 700Gi}
commonLabels: {team: shop}
