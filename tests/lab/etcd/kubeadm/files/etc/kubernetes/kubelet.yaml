# A kubelet that leaves the shared kernel alone: no control groups, firewall rules or OOM scores.
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
staticPodPath: /etc/kubernetes/manifests
cgroupDriver: cgroupfs
cgroupsPerQOS: false
enforceNodeAllocatable: []
localStorageCapacityIsolation: false
failSwapOn: false
makeIPTablesUtilChains: false
oomScoreAdj: 0
enableServer: false
authentication: { webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
# The disk belongs to the machine that runs the lab, and can be nearly full.
imageGCHighThresholdPercent: 100
evictionHard: { memory.available: 1Mi }
