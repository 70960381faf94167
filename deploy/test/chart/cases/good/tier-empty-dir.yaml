tier: {size: 1Gi, volume: emptyDir}
resources: null
