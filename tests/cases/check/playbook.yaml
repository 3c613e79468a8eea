- hosts: app
  tasks:
    - command: /bin/true
