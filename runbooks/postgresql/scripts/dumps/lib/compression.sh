# shellcheck shell=sh
# Recognizes the compression of a file by its first bytes, because names say anything.

# find_unpacker FILE: prints a program that understands -dc, or nothing.
find_unpacker() {
  case $(od -An -tx1 -N4 <"$1" | tr -d ' \n') in
  1f8b*) echo gzip ;;
  28b52ffd | 5?2a4d18) echo zstd ;; # pzstd begins with a skippable frame
  fd377a58) echo xz ;;
  425a68*) echo bzip2 ;;
  04224d18 | 02214c18) echo lz4 ;;
  esac
}
