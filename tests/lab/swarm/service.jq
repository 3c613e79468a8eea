# Creates the specification of a swarm service with every setting of API 1.$minor. The only exception is CredentialSpec, which is for Windows
# (see `docker service create --help`).
# The service `idle` has all these settings and no tasks. `web` has one task, and lacks the settings that an engine of the lab cannot run.
def since($n; f): if $minor < $n then del(f) else . end;

{
  Name: $name,
  Labels: { "com.example.team": "shop", "empty": "" },
  TaskTemplate: {
    ContainerSpec: {
      Image: $image, Labels: { "tier": "front", "1": "one" }, Command: ["/bin/busybox"], Args: ["sleep", "100000"], Hostname: "web-{{.Task.Slot}}",
      Env: ["EMPTY=", "TEXT=a \"quoted\" \\ line\nand ünicode \u0001"], Dir: "/tmp", User: "0:0", Groups: ["10", "20"],
      Privileges: {
        SELinuxContext: { Disable: false, User: "u", Role: "r", Type: "t", Level: "l" }, NoNewPrivileges: true, AppArmor: { Mode: "disabled" },
        Seccomp: { Mode: "custom", Profile: ({ defaultAction: "SCMP_ACT_ALLOW" } | tojson | @base64) }
      },
      Init: false, StopSignal: "SIGUSR1", TTY: true, OpenStdin: true, ReadOnly: true,
      Mounts: [
        { Type: "bind", Source: "/etc", Target: "/host-etc", ReadOnly: true, BindOptions: { Propagation: "rprivate", NonRecursive: true } },
        { Type: "volume", Source: "data", Target: "/data",
          VolumeOptions: { NoCopy: true, Labels: { "v": "1" }, DriverConfig: { Name: "local", Options: { "type": "tmpfs", "device": "tmpfs" } }, Subpath: "sub" } },
        { Type: "tmpfs", Target: "/scratch", TmpfsOptions: { SizeBytes: 67108864, Mode: 1000, Options: [["noexec"]] } }
      ],
      StopGracePeriod: 1000000001,
      Healthcheck: { Test: ["CMD", "/bin/busybox", "true"], Interval: 3000000001, Timeout: 5000000000, StartPeriod: 1000000000, StartInterval: 2000000000, Retries: 4 },
      Hosts: ["10.1.2.3 db", "fd00::1 db6"], DNSConfig: { Nameservers: ["10.9.9.9"], Search: ["example.com"], Options: ["timeout:3"] },
      Secrets: [{ File: { Name: "pw", UID: "1", GID: "2", Mode: 256 }, SecretID: $secret, SecretName: "pw" }],
      Configs: [{ File: { Name: "/conf", UID: "3", GID: "4", Mode: 292 }, ConfigID: $config, ConfigName: "conf" }],
      Isolation: "default", Sysctls: { "net.ipv4.ip_unprivileged_port_start": "80" }, CapabilityAdd: ["CAP_NET_ADMIN"], CapabilityDrop: ["CAP_MKNOD"],
      Ulimits: [{ Name: "nofile", Hard: 2048, Soft: 1024 }, { Name: "core", Hard: -1, Soft: -1 }], OomScoreAdj: 100
    },
    Resources: {
      Limits: { NanoCPUs: 500000000, MemoryBytes: 67108864, Pids: 100 },
      Reservations: { NanoCPUs: 1000000, MemoryBytes: 4194304,
        GenericResources: [{ NamedResourceSpec: { Kind: "gpu", Value: "g1" } }, { DiscreteResourceSpec: { Kind: "ssd", Value: 3 } }] },
      SwapBytes: 1048576, MemorySwappiness: 50
    },
    RestartPolicy: { Condition: "any", Delay: 1000000000, MaxAttempts: 7, Window: 60000000000 },
    Placement: { Constraints: ["node.platform.os==linux"], Preferences: [{ Spread: { SpreadDescriptor: "node.labels.rack" } }], MaxReplicas: 5,
      Platforms: [{ Architecture: "amd64", OS: "linux" }] },
    Networks: [{ Target: $network, Aliases: ["shop", "www"], DriverOpts: { "com.example.x": "y" } }],
    LogDriver: { Name: "json-file", Options: { "max-size": "1m" } }, ForceUpdate: 2, Runtime: "container"
  },
  Mode: { Replicated: { Replicas: 0 } },
  UpdateConfig: { Parallelism: 2, Delay: 1000000, FailureAction: "continue", Monitor: 1000000000, MaxFailureRatio: 0.15, Order: "start-first" },
  RollbackConfig: { Parallelism: 1, Delay: 2000000, FailureAction: "pause", Monitor: 3000000000, MaxFailureRatio: 0.25, Order: "stop-first" },
  EndpointSpec: { Mode: "vip", Ports: [{ Name: "http", Protocol: "tcp", TargetPort: 80, PublishedPort: 18080, PublishMode: "ingress" },
                                       { Protocol: "udp", TargetPort: 53, PublishedPort: 15353, PublishMode: "host" }] }
}
| since(44; .TaskTemplate.ContainerSpec | .Privileges.NoNewPrivileges, .Privileges.AppArmor, .Privileges.Seccomp, .Healthcheck.StartInterval)
| since(45; .TaskTemplate.ContainerSpec.Mounts[1].VolumeOptions.Subpath)
| since(46; .TaskTemplate.ContainerSpec | .OomScoreAdj, .Mounts[2].TmpfsOptions.Options)
| since(52; .TaskTemplate.Resources | .SwapBytes, .MemorySwappiness)
| if $name == "web" then
    .Mode.Replicated.Replicas = 1
    | .EndpointSpec.Ports[].PublishedPort += 1
    | del(.EndpointSpec.Ports[1], (.TaskTemplate | .ContainerSpec.Privileges.SELinuxContext, .ContainerSpec.Mounts[1], .Resources.Reservations.GenericResources))
  else . end
