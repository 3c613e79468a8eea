# shellcheck shell=sh disable=SC2154
# Saves the images of a backup. An image that Docker cannot save is a lack, and does not stop the backup of the data.
. ./restic.sh # include

print_images() { echo "Saving the images: $(du -sm quorate/images | cut -f 1) MB."; }

# is_whole ARCHIVE: with the containerd store, `docker save` can omit files that its manifest names, and end with 0
# (https://github.com/moby/moby/issues/49473). `docker image inspect` then lists no layers (seen on Docker Engine 28.5.2).
is_whole() {
  entries=$(tar -tf "$1") || return
  named=$(tar -xOf "$1" manifest.json | tr -d ' \n' | grep -oE '"(Config":"[^"]*"|Layers":\[[^]]*)' | cut -d : -f 2- |
    tr -d '["' | tr , '\n' | grep .) || return
  ! printf '%s\n' "$named" | grep -qvxF -e "$entries"
}

# `image-users` has the rows "ID DESCRIPTION". Prints the rows for each lack.
save_images() {
  mkdir -p quorate/images
  while IFS=$tab read -r image description; do
    archive=quorate/images/${image#*:}.tar
    if ! watch_disk . print_images docker save -o "$archive" "$image"; then
      reason=$(shorten_errors <errors)
    elif ! is_whole "$archive" 2>/dev/null; then
      reason='Docker has not kept all its layers'
    else
      continue
    fi
    rm -f "$archive" quorate/images/.*tmp* quorate/images/.docker_temp_*
    print_row lacks "$description (${reason% })"
    print_row no_image "$description"
  done <image-users
}
