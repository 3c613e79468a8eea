# The answer is that of scripts/state.sh on Docker Engine 28.5.2.
runbook: app/backup
world:
  nodes: { node1: { address: 192.0.2.1, groups: [app] } }
  state: {}
mock:
  state.app_room: { stdout: "" }
cases:
  - name: a real machine after docker compose down gets a doubtful snapshot
    mock:
      state.app[node1]:
        stdout: "{\"rows\": \"\
          Cm93bglzaG9wX2RhdGEKb3duCXNob3BfbGVkZ2VyCnZvbHVtZQlzaG9wX2RhdGEJbG9jYWwJL3Zhci9saWIvZG9j\
          a2VyL3ZvbHVtZXMvc2hvcF9kYXRhL19kYXRhCQkKbmVlZHMJL3Zhci9saWIvZG9ja2VyL3ZvbHVtZXMvc2hvcF9k\
          YXRhL19kYXRhCnZvbHVtZQlzaG9wX2xlZGdlcglsb2NhbAkvdmFyL2xpYi9kb2NrZXIvdm9sdW1lcy9zaG9wX2xl\
          ZGdlci9fZGF0YQkJCm5lZWRzCS92YXIvbGliL2RvY2tlci92b2x1bWVzL3Nob3BfbGVkZ2VyL19kYXRhCmtub3du\
          CS92YXIvdG1wL3Nob3AKb3JpZ2lucwkyMDI3MDEwNC0xOTU5NDQtNmVhNgpkYXRhCWNhY2hlOi9kYXRhCTEzNTIx\
          NjQuMTc5OTA5Mjc4MwkvdmFyL2xpYi9kb2NrZXIvdm9sdW1lcy9lZWVhMjNkYjEzYWQyMmEzYWRkOGQ2NThmYmI5\
          MmQyYjgwOTZhNzU3NGEyZTI1YmM4MzYyNjcyYzcwMDYzMzQzL19kYXRhCWNhY2hlOi9kYXRhCmRhdGEJd2ViOi9k\
          YXRhCTEzNTY3MDkuMTc5OTA5Mjc4MwkvdmFyL2xpYi9kb2NrZXIvdm9sdW1lcy9zaG9wX2RhdGEvX2RhdGEJc2hv\
          cF9kYXRhCmRhdGEJd2ViOi91cGxvYWRzCTEzNTIwNDAuMTc5OTA5Mjc4MQkvdmFyL3RtcC9zaG9wL3VwbG9hZHMJ\
          L3Zhci90bXAvc2hvcC91cGxvYWRzCnJ1bnMJY2FjaGUKcnVucwl3ZWIKY29tcG9zZQkvdmFyL3RtcC9zaG9wL2Nv\
          bXBvc2UueWFtbApjb21wb3NlCS92YXIvdG1wL3Nob3AvY29tcG9zZS5vdmVycmlkZS55YW1sCnBhdGgJL3Zhci9s\
          aWIvZG9ja2VyCS92YXIvbGliL2RvY2tlcglkaXJlY3RvcnkJLwkxMzQ0ODE3LjE3OTkwOTI3NzcKcGF0aAkvdmFy\
          L2xpYi9kb2NrZXIvdm9sdW1lcy9lZWVhMjNkYjEzYWQyMmEzYWRkOGQ2NThmYmI5MmQyYjgwOTZhNzU3NGEyZTI1\
          YmM4MzYyNjcyYzcwMDYzMzQzL19kYXRhCS92YXIvbGliL2RvY2tlci92b2x1bWVzL2VlZWEyM2RiMTNhZDIyYTNh\
          ZGQ4ZDY1OGZiYjkyZDJiODA5NmE3NTc0YTJlMjViYzgzNjI2NzJjNzAwNjMzNDMvX2RhdGEJZGlyZWN0b3J5CS8J\
          MTM1MjE2NC4xNzk5MDkyNzgzCnBhdGgJL3Zhci9saWIvZG9ja2VyL3ZvbHVtZXMvc2hvcF9kYXRhL19kYXRhCS92\
          YXIvbGliL2RvY2tlci92b2x1bWVzL3Nob3BfZGF0YS9fZGF0YQlkaXJlY3RvcnkJLwkxMzU2NzA5LjE3OTkwOTI3\
          ODMKcGF0aAkvdmFyL2xpYi9kb2NrZXIvdm9sdW1lcy9zaG9wX2xlZGdlci9fZGF0YQkvdmFyL2xpYi9kb2NrZXIv\
          dm9sdW1lcy9zaG9wX2xlZGdlci9fZGF0YQlkaXJlY3RvcnkJLwkxMzUyNTE3LjE3OTkwOTI3ODQKcGF0aAkvdmFy\
          L3RtcC9zaG9wCS92YXIvdG1wL3Nob3AJZGlyZWN0b3J5CS8JMTM1MTg4Ni4xNzk5MDkyNzgxCnBhdGgJL3Zhci90\
          bXAvc2hvcC91cGxvYWRzCS92YXIvdG1wL3Nob3AvdXBsb2FkcwlkaXJlY3RvcnkJLwkxMzUyMDQwLjE3OTkwOTI3\
          ODEKZW5naW5lCS92YXIvbGliL2RvY2tlcglmYWxzZQkK\
          \"}"
    expect: { exit: 11, order: [backup.copy], message: has no container }
