# shellcheck shell=sh disable=SC2154
# The layout kubeadm: etcd is a static pod, which the kubelet runs in containerd.
#
# The kubelet runs each manifest in its folder. So a stopped member has its manifest in the folder
# $k_aside beside it. A rename moves the manifest, so a crash leaves it in one of the two folders.

kubeadm_find() {
  k_live=${manifest:-/etc/kubernetes/manifests/etcd.yaml}
  k_aside=${k_live%/*}.quorate
  k_stopped=$k_aside/${k_live##*/}
  [ -f "$k_live" ] || [ -f "$k_stopped" ] || return 1
  k_settings=$(k_read "$(k_manifest)")
  k_url=$(k_value initial-advertise-peer-urls)
}

# Prints the path of the manifest that counts.
k_manifest() { if [ -f "$k_live" ]; then echo "$k_live"; else echo "$k_stopped"; fi; }

# k_read FILE: prints the options, `image` and `user` as name=value. Reads YAML in the style of kubeadm.
# After a manual restore, a volume often has another path on the host than in the container.
k_read() {
  awk '
    function unquote(s) { sub(/[ \t]+(#.*)?$/, "", s); gsub(/^["\047]|["\047]$/, "", s); return s }
    function on_host(path,   i, longest, found) {
      for (i in inner)
        if (index(path "/", inner[i] "/") == 1 && length(inner[i]) > longest + 0) {
          longest = length(inner[i])
          found = outer[volume[name[i]]] substr(path, longest + 1)
        }
      return longest ? found : path
    }
    /^ *(#|$)/ { next }
    {
      line = $0; starts = sub(/^ *- +/, "", line); sub(/^ +/, "", line)
      depth = length($0) - length(line)
      if (depth <= list_depth) list = ""
      if (starts) item++
      key = line; sub(/:.*/, "", key)
      value = line; sub(/^[^:]*: */, "", value); value = unquote(value)
    }
    list == "" && key ~ /^(command|args|env|volumeMounts|volumes)$/ {
      list = key; list_depth = depth; next
    }
    list == "command" || list == "args" {
      word = unquote(line)
      if (sub(/^--?/, "", word)) { bare = word !~ /=/; option[++n] = bare ? word "=true" : word }
      else if (bare) { sub(/true$/, "", option[n]); option[n] = option[n] word; bare = 0 }
      next
    }
    key == "name" { name[item] = value; if (list == "volumes") volume[value] = item }
    list == "env" && key == "value" { setting[item] = value }
    list == "volumeMounts" && key == "mountPath" { sub(/\/$/, "", value); inner[item] = value }
    list == "volumes" && key == "path" { sub(/\/$/, "", value); outer[item] = value }
    key == "image" && !images++ { print "image=" value }
    key == "runAsUser" { print "user=" value }
    END {
      for (i in setting) if (name[i] ~ /^ETCD_/) {
        word = tolower(substr(name[i], 6)); gsub(/_/, "-", word); option[++n] = word "=" setting[i]
      }
      for (i = 1; i <= n; i++) {
        at = index(option[i], "=")
        print substr(option[i], 1, at) on_host(substr(option[i], at + 1))
      }
    }' "$1"
}
k_value() { value_in "$k_settings" "$1"; }

# k_processes NAME: prints the IDs of the processes with this name that use the host's network.
k_processes() {
  grep -lsx "$1" /proc/[0-9]*/comm | while IFS=/ read -r _ _ k_pid _; do
    [ "$(readlink "/proc/$k_pid/ns/net")" != "$(readlink /proc/$$/ns/net)" ] || echo "$k_pid"
  done
}

kubeadm_pid() {
  for k_pid in $(k_processes etcd); do
    ! grep -qsF -e "$k_url" "/proc/$k_pid/cmdline" || { echo "$k_pid"; break; }
  done
}

# Refuses a machine on which a later step would fail, so that diagnose reports it in good times.
k_check() {
  [ -n "$k_url" ] ||
    fail "quorate finds no --initial-advertise-peer-urls in $(k_manifest)." \
      "It reads YAML with one argument on each line, as kubeadm writes it."
  [ -z "$(k_value config-file)" ] ||
    fail "$(k_manifest) has --config-file. Write the options as flags, as kubeadm does."
  for k_file in "${k_live%/*}"/*; do
    [ "$k_file" = "$k_live" ] || ! grep -qsx '  name: etcd' "$k_file" ||
      fail "$k_file is a second manifest of etcd, and the kubelet can run it in place of" \
        "${k_live##*/}. Move it out of this folder."
  done
  command -v ctr >/dev/null || fail "ctr is missing. The layout kubeadm needs containerd and ctr."
  k_pid=$pid
  [ -n "$k_pid" ] || return 0
  k_parent=$(sed -n 's/^PPid:[[:space:]]*//p' "/proc/$k_pid/status" 2>/dev/null) || return 0
  # The parent is containerd-shim, with the option `-namespace k8s.io`.
  grep -qsF k8s.io "/proc/$k_parent/cmdline" || [ ! -e "/proc/$k_pid" ] ||
    fail "etcd (process $k_pid) is not a pod in containerd. The layout kubeadm needs containerd."
}

kubeadm_boot_options() {
  printf '%s\n' "$k_settings" | grep -v -e '^image=' -e '^user='
  echo "owner=$(k_value user)"
}

kubeadm_options() {
  k_check
  kubeadm_boot_options
}

# k_check ends the script instead.
kubeadm_explain() { :; }
kubeadm_explain_folder() { :; }

kubeadm_version() { k_value image | sed -n 's/^.*etcd[^:/]*:v\{0,1\}\(3\.[0-9]*\.\).*/\1/p'; }

# The kubelet starts a failed pod again and again.
kubeadm_has_failed() { false; }
kubeadm_print_end() { if [ -f "$k_live" ] && is_unit_active kubelet; then echo unknown; else echo success; fi; }
kubeadm_is_joiner() { [ ! -f "$k_live" ] && [ "$(k_value initial-cluster-state)" = existing ]; }

# k_list_logs COUNT: each start of the container has its own file. The newest comes last.
# shellcheck disable=SC2012 # the kubelet chooses these names
k_list_logs() { ls -tr /var/log/pods/kube-system_etcd-*/etcd/*.log 2>/dev/null | tail -n "$1"; }

kubeadm_records() { k_list_logs 2 | with_files tail -qn "$1"; }

kubeadm_log() {
  k_file=$(k_list_logs 1)
  if [ -n "$k_file" ]; then tail -n 500 "$k_file" | cut -d ' ' -f 4-; else show_log kubelet 2>&1; fi
}

kubeadm_is_fenced() { [ ! -f "$k_live" ] && [ -e "$k_aside/fenced" ]; }

# Runs a program of the image on the host, so that it sees the host's files. The image needs no
# shell. A running container has the image mounted already.
kubeadm_tool() (
  program=usr/local/bin/$1
  shift
  pid=$(kubeadm_pid)
  if [ -n "$pid" ] && [ -x "/proc/$pid/root/$program" ]; then
    exec ${runner:+sh "$runner"} "/proc/$pid/root/$program" "$@"
  elif [ -n "$pid" ] && [ -d "/proc/$pid/root/usr" ]; then
    exit 127
  fi
  wanted=$(k_value image)
  images=$(ctr --connect-timeout 2s -n k8s.io images list -q </dev/null) ||
    fail "containerd does not answer, so quorate cannot use the programs in $wanted."
  # containerd stores short names with a registry in front, and a digest without the tag.
  image=$(echo "$images" | awk -v name="/$(echo "$wanted" | sed 's/:[^:/]*@/@/')" \
    'substr("/" $0, length($0) + 2 - length(name)) == name { print; exit }')
  [ -n "$image" ] ||
    fail "containerd lacks the image $wanted. Get it with: kubeadm config images pull"
  CONTAINERD_SNAPSHOTTER=$(containerd config dump 2>/dev/null </dev/null |
    sed -n "s/^ *snapshotter = [\"']\(..*\)[\"']/\1/p" | head -n 1)
  export CONTAINERD_SNAPSHOTTER CONTAINERD_NAMESPACE=k8s.io
  # The mount ends with its namespace, also after a kill. containerd forgets it after a day.
  # shellcheck disable=SC2016
  exec env runner="${runner-}" unshare --mount sh -c '
    root=$(mktemp -d /run/quorate-image.XXXXXX) image=$1 program=$2
    shift 2
    trap "ctr images unmount --rm $root >/dev/null 2>&1 </dev/null; rmdir $root" EXIT
    ctr images mount "$image" "$root" >/dev/null </dev/null || exit 1
    [ -x "$root/$program" ] || exit 127
    ${runner:+sh "$runner"} "$root/$program" "$@"' sh "$image" "$program" "$@"
)

# A kubelet that has not reached kube-apiserver since its start ignores the removal of a manifest,
# and then never starts a changed one (kubernetes/kubernetes#88402 and #116880). A kubelet also
# waits up to 5 minutes before it starts a pod that has crashed. So the stop and the start restart
# the kubelet, which leaves the containers running.
kubeadm_stop() {
  mkdir -p "$k_aside"
  chmod 700 "$k_aside"
  if [ -f "$k_live" ]; then
    rm -f "$k_aside/fenced"
    mv "$k_live" "$k_stopped"
  fi
  sync "$k_aside" "${k_live%/*}"
  restart_unit kubelet try
  while k_pid=$(kubeadm_pid) && [ -n "$k_pid" ]; do
    kill "$k_pid" 2>/dev/null || true
    k_left=$(($1 * 20))
    while [ -e "/proc/$k_pid" ]; do
      [ $((k_left -= 1)) -gt 0 ] || kill -KILL "$k_pid" 2>/dev/null || true
      sleep 0.05
    done
  done
}

kubeadm_fence() {
  kubeadm_stop 1
  echo "quorate has fenced this member. Its data can be older than that of the cluster." \
    "Run quorate diagnose before you start it." >"$k_aside/fenced"
  sync "$k_aside/fenced" "$k_aside"
}

# The manifest stays aside, because the kubelet would start it at once.
kubeadm_unfence() { rm -f "$k_aside/fenced"; }

kubeadm_start() {
  [ -f "$k_live" ] || mv "$k_stopped" "$k_live"
  rm -f "$k_aside/fenced"
  sync "${k_live%/*}"
  enable_unit kubelet
  [ -z "$(kubeadm_pid)" ] || return 0
  ctr --connect-timeout 1s version >/dev/null 2>&1 || start_unit containerd
  restart_unit kubelet
}

# k_edit FILE N=V…: prints the manifest with these options. It changes only their lines.
k_edit() {
  k_file=$1
  shift
  printf '%s\n' "$@" | awk '
    NR == FNR { option[++n] = $0; name = $0; sub(/=.*/, "", name); changed[name]; next }
    { name = $0; sub(/^ *- +["\047]?--/, "", name); sub(/[="\047].*/, "", name) }
    name in changed { has_value = $0 !~ /=/; next }
    has_value { has_value = 0; next }
    name == "initial-advertise-peer-urls" {
      match($0, /^ *- +/)
      for (i = 1; i <= n; i++) print substr($0, 1, RLENGTH) "--" option[i]
    }
    { print }' - "$k_file"
}

kubeadm_test_options() {
  k_next=$(k_edit "$(k_manifest)" "$@" | k_read -)
  for k_option; do
    find_value "$k_next" "${k_option%%=*}"
    [ "$value" = "${k_option#*=}" ] || echo "quorate cannot set --${k_option%%=*} in $(k_manifest). Remove it from the list env."
  done
}

# The manifest before the change stays as NAME.before-RUN.
kubeadm_set_options() {
  [ ! -f "$k_live" ] || fail "$k_live is back, so the kubelet can start etcd. Repeat this step."
  ! kubeadm_test_options "$@" | grep . >&2 || exit 1
  cp -p "$k_stopped" "$k_stopped.new"
  k_edit "$k_stopped" "$@" >"$k_stopped.new"
  cmp -s "$k_stopped" "$k_stopped.new" || echo "The old manifest is now in $(keep_file "$k_stopped" "$RUN")"
  sync "$k_stopped.new"
  mv "$k_stopped.new" "$k_stopped"
  sync "$k_aside"
  k_settings=$(k_read "$k_stopped")
}

# The kubelet applies a changed manifest at once, so a running server has no earlier options.
kubeadm_note_options() { :; }
kubeadm_forget_options() { :; }
kubeadm_start_as_before() { kubeadm_start; }

# The options stay in the manifest. etcd ignores them as soon as it has a log.
kubeadm_reset_options() { :; }

# kube-apiserver uses only the member on its own machine, and serves reads from a cache. It must
# forget the old data, like its own clients on this machine. The kubelet starts them again.
# A graceful shutdown would wait for the stopped member.
kubeadm_reset_clients() {
  for k_pid in $(k_processes 'kube-\(apiserver\|scheduler\|controller\)'); do
    kill -KILL "$k_pid" 2>/dev/null || true
  done
}
