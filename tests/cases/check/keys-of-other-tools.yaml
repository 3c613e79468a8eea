name: A case
hosts: app
vars: { port: 8080 }
tasks: []
steps:
  - { id: a, when: ["out.rc != 0", "port is defined"], command: [echo], register: out }
  - { name: "Open {{ port }}", run: "echo ${{ inputs.port }} >/tmp/port", ignore_errors: true }
  - { command: [echo, "{{ item }}"], loop: "{{ groups['db'] }}", retries: 3, timeout-minutes: 5 }
  - { shell: "ping {{ inventory_hostname }}", hosts: localhost }
  - { command: [docker, ps, --format, "{{.Names}} {{json .State}} {{range .Mounts}}{{.Name}}{{end}}", "${{ '{' }}{ port }}"] }
