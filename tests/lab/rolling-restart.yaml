title: Restart the application, one host at a time
inputs:
  webhook: { type: secret, from: "env:WEBHOOK" }
  patience: { type: duration, default: 2m }
state:
  disk:
    for_each: ${{ site.groups.app }}
    on: ${{ item }}
    command: [df, --output=pcent, /srv]
    parse: tonumber(stdout:match("%d+"))
preconditions:
  - check: all(state.disk, function(d) return d.value < 90 end)
    message: A disk is more than 90 % full.
steps:
  - id: confirm
    manual: Ask the database team to confirm the change in the ticket
  - id: roll
    for_each: ${{ site.groups.app }}
    on: ${{ item }}
    become: true
    setup:
      - command: [touch, /srv/app/maintenance]
        repeatable: true
    steps:
      - copy: { src: app.conf, dest: /etc/app.conf, mode: "0644" }
      - command: [systemctl, restart, app]
        repeatable: true
      - http: { url: "http://${{ site.nodes[item].address }}:8080/health" }
        until: outputs.status == 200
        every: 500ms
        timeout: ${{ inputs.patience }}
    always:
      - command: [rm, -f, /srv/app/maintenance]
        repeatable: true
always:
  - http: { url: "${{ inputs.webhook }}", method: POST, body: { text: "Restart: ${{ outcome }}" } }
