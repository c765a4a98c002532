apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
tlsCertFile: /run/cert.pem
tlsPrivateKeyFile: /run/key.pem
clusterDNS: [10.244.0.1]
clusterDomain: cluster.local
resolvConf: ""
runtimeRequestTimeout: 10m
# Housekeeping would take most of an emulated processor.
makeIPTablesUtilChains: false
localStorageCapacityIsolation: false
evictionHard: {}
imageGCHighThresholdPercent: 100
volumeStatsAggPeriod: -1s
nodeStatusUpdateFrequency: 2m
nodeLeaseDurationSeconds: 1200
containerLogMonitorInterval: 10m
