# shellcheck shell=bash disable=SC2154
# enterprise.sh: installs the stand-ins for UCP and DTR on the lab's engines, without quorate.

# QUORATE_LAB_PRODUCTS chooses the products: docker (UCP and DTR) or mirantis (MKE and MSR). The first version in each list is the default.
case ${QUORATE_LAB_PRODUCTS:-docker} in
docker) ucp_versions=(3.1.4 3.2.5) dtr_versions=(2.6.4 2.7.6) ;;
mirantis) ucp_versions=(3.8.10 3.2.5) dtr_versions=(2.9.29 2.7.6) ;;
*) die "QUORATE_LAB_PRODUCTS is '$QUORATE_LAB_PRODUCTS', but must be docker or mirantis" ;;
esac
ucp_password=lab-password

cmd_enterprise() {
	local what=${1:-}
	[[ -n $what ]] && declare -F "enterprise_$what" >/dev/null || die "enterprise: name a product: ucp, front, dtr, registry or images"
	shift
	nodes >/dev/null
	[[ -s $home/standin/standin.tar ]] || "$here/../standin/build" "$home/standin" || die "the stand-ins cannot be built"
	"enterprise_$what" "$@"
}

# ---- images

# standin_load ucp|dtr VERSION: loads the images of this version into all running engines. The lab loads only the versions that a test uses, because
# each import costs processor time. The file `loaded` lists these versions for new machines.
standin_load() {
	local node loads=()
	grep -qsxF "$*" "$home/loaded" || echo "$*" >>"$home/loaded"
	for node in $(nodes); do
		machine_up "$node" || continue
		product_import "$node" "$@" &
		loads+=($!)
	done
	for node in "${loads[@]}"; do wait "$node" || die "an engine does not take the images of the stand-ins"; done
}

# tag_image NODE IMAGE NAME...: adds all these names to the image, using a single curl process. There are about sixty names, so a separate
# docker client for each name would need much more processor time.
tag_image() {
	local node=$1 image=$2 name
	shift 2
	for name; do
		[[ $name = "$image" ]] || printf 'url = "http://engine/images/%s/tag?repo=%s&tag=%s"\n' "$image" "${name%:*}" "${name##*:}"
	done | curl -sSf --fail-early -m 60 -X POST --unix-socket "$(socket "$node")" -K -
}

has_image() { engine_get "$1" "/images/$2/json" >/dev/null 2>&1; }

# images_of ucp|dtr VERSION: prints the names of the product's images.
images_of() { UCP_VERSION=$2 DTR_VERSION=$2 "$home/standin/standin" "$1" images; }

# tool_image ucp|dtr [VERSION]: prints the name of the image that has the product's tool.
tool_image() {
	local -n versions=$1_versions
	images_of "$1" "${2:-${versions[0]}}" | grep "/$1:"
}
cmd_tool() {
	[[ ${1:-} = ucp || ${1:-} = dtr ]] || die "tool: name a product: ucp or dtr"
	[[ -x $home/standin/standin ]] || die "tool: install UCP or DTR first: lab enterprise ucp"
	tool_image "$1"
}

# product_import NODE ucp|dtr VERSION: imports the stand-in into the node's engine, under the names of all images of this version.
product_import() {
	local node=$1 product=$2 version=$3 image names
	image=$(tool_image "$product" "$version")
	! has_image "$node" "$image" || return 0
	engine "$node" import -c "ENTRYPOINT [\"/standin\", \"$product\"]" -c "ENV ${product^^}_VERSION=$version" \
		"$home/standin/standin.tar" "$image" >/dev/null
	mapfile -t names < <(images_of "$product" "$version")
	tag_image "$node" "$image" "${names[@]}"
}

# enterprise_images [ucp|dtr VERSION]: loads the images of this version. Without arguments, loads the images of the other machines into new machines.
enterprise_images() {
	local product version
	(($# == 0)) || { standin_load "$@"; return; }
	[[ -s $home/loaded ]] || die "enterprise images: no product is installed. Name a product and its version, such as: ucp ${ucp_versions[0]}"
	while read -r product version; do standin_load "$product" "$version"; done <"$home/loaded"
}

# enterprise_registry NODE...: makes new replicas of DTR on these nodes serve their images with Debian's docker-registry.
enterprise_registry() {
	local node
	standin_load dtr "${dtr_versions[0]}"
	"$here/../standin/build-registry" "$home/standin" || die "the image with docker-registry cannot be built"
	for node in $(nodes "$@"); do
		docker -H "unix://$(socket "$node")" import "$home/standin/registry.tar" "$(images_of dtr "${dtr_versions[0]}" | grep /dtr-registry:)" >/dev/null
	done
}

# ---- the site

# site_says KEY TEXT: replaces the line of this key in site.yaml.
site_says() {
	sed -i "/^$1:/d" "$home/site.yaml"
	echo "$1: $2" >>"$home/site.yaml"
}

# ucp_is URL CA: writes the address and CA of UCP into site.yaml. The administrator is admin, with the lab's password.
ucp_is() {
	mkdir -p "$home/ucp"
	echo "$1" >"$home/ucp/url"
	[[ $2 -ef $home/ucp/ca.pem ]] || cp "$2" "$home/ucp/ca.pem"
	(umask 077 && echo "$ucp_password" >"$home/ucp/password")
	site_says ucp "{ url: \"$1\", username: admin, password: { from: [\"file:ucp/password\"] }, ca: ucp/ca.pem }"
}

# ---- only the HTTPS API of UCP (the "front"). It is enough for DTR, and needs no quorum

enterprise_front() {
	local at
	at=$(address node1)
	mkdir -p "$home/front"
	(
		cd "$home/front" || die "the folder $home/front is missing"
		openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj "/CN=ucp" -keyout key.pem -out cert.pem \
			-CA "$home/tls/ca.pem" -CAkey "$home/tls/ca-key.pem" -addext "subjectAltName=IP:$at" \
			-addext extendedKeyUsage=serverAuth -addext basicConstraints=CA:FALSE
	) 2>/dev/null
	has_image node1 docker/ucp-front ||
		engine node1 import -c 'ENTRYPOINT ["/standin", "ucp-front"]' "$home/standin/standin.tar" docker/ucp-front >/dev/null
	engine node1 rm -f ucp-front >/dev/null 2>&1 || true
	engine node1 run -d --name ucp-front --network host --restart always -e PASSWORD="$ucp_password" \
		-v "$home:/lab" -v "$home/front:/certs" docker/ucp-front >/dev/null
	within 20 curl -sf --cacert "$home/tls/ca.pem" "https://$at/_ping" || die "the front of UCP does not answer: $(engine node1 logs ucp-front 2>&1)"
	ucp_is "https://$at" "$home/tls/ca.pem"
}

# ---- UCP on the whole swarm

# This password breaks code that does not quote it correctly for a shell, a URL or JSON.
# shellcheck disable=SC2016
ucp_odd_password='orca-Pa55 word "$x%41\&+é'

ucp_tool() {
	local node=$1 version=$2
	shift 2
	docker -H "unix://$(socket "$node")" run --rm -i --log-driver none --name ucp -v /var/run/docker.sock:/var/run/docker.sock "$(tool_image ucp "$version")" "$@"
}

ucp_answers() { [[ $(curl -sk -m 5 -o /dev/null -w '%{http_code}' "https://$(address "$1")/_ping") = 200 ]]; }

# ucp_managers NODE: prints the names of the swarm's managers.
ucp_managers() { engine "$1" node ls --filter role=manager --format '{{.Hostname}}'; }

# enterprise_ucp [--version V] [--node NODE]: runs UCP's installer on NODE, and waits until UCP is healthy on every manager.
enterprise_ucp() {
	local version=${ucp_versions[0]} from=node1 said node
	while (($#)); do
		case $1 in
		--version) version=${2:-} ;;
		--node) from=${2:-} ;;
		*) die "enterprise ucp: unknown option '$1'" ;;
		esac
		shift 2 || die "enterprise ucp: $1 takes a value"
	done
	[[ " ${ucp_versions[*]} " = *" $version "* ]] || die "enterprise ucp: no version '$version'; there are: ${ucp_versions[*]}"
	nodes "$from" >/dev/null
	standin_load ucp "$version"
	said=$(ucp_tool "$from" "$version" install --host-address "$(address "$from")" --admin-username admin \
		--admin-password "$ucp_odd_password" </dev/null 2>&1) || die "$from: $said"
	for node in $(ucp_managers "$from"); do
		within 270 ucp_answers "$node" || die "UCP does not become healthy on $node: $(engine "$node" ps -a 2>&1)"
	done
	ucp_password=$ucp_odd_password
	curl -sfk "https://$(address "$from")/ca" -o "$home/ucp-ca.pem" || die "UCP does not return its CA"
	ucp_is "https://$(address "$from"):443" "$home/ucp-ca.pem"
}

# ---- DTR

dtr_id() { printf '%012x' "${1#node}"; }

# dtr NODE COMMAND OPTION...: runs DTR's tool on a node. DTR_VERSION chooses its version.
cmd_dtr() {
	local node=$1
	shift
	[[ -s $home/ucp/url ]] || die "dtr: UCP is missing. Install it with 'lab enterprise front' or 'lab enterprise ucp'"
	product_import "$node" dtr "${DTR_VERSION:-${dtr_versions[0]}}" </dev/null
	UCP_URL=$(<"$home/ucp/url") UCP_USERNAME=admin UCP_PASSWORD=${UCP_PASSWORD-$(<"$home/ucp/password")} UCP_CA=$(<"$home/ucp/ca.pem") \
		docker -H "unix://$(socket "$node")" run -i --rm --log-driver none -e UCP_URL -e UCP_USERNAME -e UCP_PASSWORD -e UCP_CA \
		"$(tool_image dtr "${DTR_VERSION-}")" "$@"
}

# enterprise_dtr NODE...: installs DTR on the first node, and joins a replica on each of the others. A replica's ID is its node's number.
enterprise_dtr() {
	local first=${1:-} node id said
	[[ -n $first ]] || die "enterprise dtr: which nodes?"
	nodes "$@" >/dev/null
	standin_load dtr "${dtr_versions[0]}"
	for node; do
		id=$(dtr_id "$node")
		if [[ $node = "$first" ]]; then set -- install; else set -- join --existing-replica-id "$(dtr_id "$first")"; fi
		said=$(cmd_dtr "$node" "$@" --ucp-node "$node" --replica-id "$id" </dev/null 2>&1) || die "$node: $said"
	done
	curl -sfk "https://$(address "$first")/ca" -o "$home/dtr-ca.pem" || die "DTR does not return its CA"
	site_says dtr "{ url: \"https://$(address "$first")\", ca: dtr-ca.pem }"
}

# lab corrupt NODE...: damages the data of DTR's replica on the node, so that the replica's database fails.
cmd_corrupt() {
	local node folder some
	for node; do
		some=
		for folder in "$home/$node"/data/volumes/dtr-rethink-*/_data; do
			[[ -d $folder ]] || continue
			some=yes
			head -c 4096 /dev/zero | tr '\0' '#' >"$folder/state.json"
		done
		[[ -n $some ]] || die "corrupt: $node has no replica of DTR"
	done
}

# lab settle NODE...: waits until the engine has restarted its containers. An engine that was off for a long time sometimes fails to attach a container
# to its overlay network ("context deadline exceeded"). The engine does not retry (seen on Docker Engine 20.10.24). This function starts the container,
# as an operator would.
cmd_settle() {
	local node
	for node; do within 90 settled "$node" || die "settle: $node: $(unsettled "$node" | xargs)"; done
}

# Prints the containers that could not start, or that ended in a power cut. The lab assumes that the engine reports exit status 255 after a power cut.
# Omits containers that were stopped on purpose.
unsettled() {
	engine "$1" ps -aq --filter status=exited --filter status=created --filter name=dtr- --filter name=ucp- |
		xargs -r docker -H "unix://$(socket "$1")" inspect --format \
			'{{if ne .HostConfig.RestartPolicy.Name "no"}}{{if or .State.Error (eq .State.ExitCode 255)}}{{.Name}} {{.State.Error}}{{end}}{{end}}' | grep . || true
}

settled() {
	local name why left
	left=$(unsettled "$1")
	while read -r name why; do
		[[ -z $why ]] || engine "$1" start "${name#/}" || true
	done <<<"$left"
	[[ -z $left ]]
}

# ---- faults

# lab fault NODE COMMAND [FAULT]: injects a persistent fault into this command of UCP's and DTR's tools on the node. Without FAULT, the command works again.
cmd_fault() {
	local node=$1 command=${2:-} fault=${3:-} folder
	[[ $command =~ ^[a-z-]+$ ]] || die "fault: name a command"
	[[ $fault =~ ^(|fail-before|fail-after|hang|corrupt|slow=[0-9]+)$ ]] || die "fault: '$fault' is none: fail-before, fail-after, hang, corrupt, slow=SECONDS"
	engine "$node" volume create standin-faults >/dev/null
	folder=$home/$node/data/volumes/standin-faults/_data
	if [[ -n $fault ]]; then echo "$fault" >"$folder/$command"; else rm -f "$folder/$command"; fi
}
