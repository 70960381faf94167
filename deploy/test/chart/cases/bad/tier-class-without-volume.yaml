# tier.className needs tier.volume=ephemeral

tier: {size: 1Gi, className: local-ssd}
