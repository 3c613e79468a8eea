# A Compose project or a Swarm stack. `quorate doc app` lists the settings.
site: apps

nodes:
  web1: { ssh: deploy@web1.example.org, address: 10.0.0.41 }

clusters:
  shop:                                    # the name of the project or stack
    system: app
    members: [web1]
    with:
      repository: s3:s3.example.org/backups
      credentials: { from: "file:restic.env" }   # RESTIC_PASSWORD, and the keys of the storage
      # restore_check: { web: shopctl has-orders }
