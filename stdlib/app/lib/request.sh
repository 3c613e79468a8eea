# shellcheck shell=sh
# Sends its input to the engine, and prints the answer. The named pipe never ends, because the engine cancels a request when its
# client closes the connection for writing. A client of HTTP/1.0 gets no chunks, and the engine closes after its answer.
set -e
folder=$(mktemp -d /dev/shm/quorate.XXXXXX 2>/dev/null || mktemp -d)
mkfifo "$folder/request"
exec 3<>"$folder/request" 4>"$folder/request"
rm -r "$folder"
docker system dial-stdio <&3 &
exec 3<&-
cat >&4
wait $!
