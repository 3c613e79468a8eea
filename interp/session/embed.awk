# embed.awk: reads the output of sha256sum, and writes a C file for the folder build/, which contains these files, each content once.
# embedded.h describes the result.

BEGIN {
    print "/* Made by interp/session/embed.awk. */"
    print "#include \"session/embedded.h\"\n"
}

{
    sum = $1
    $0 = substr($0, length(sum) + 3)
}

!/^[A-Za-z0-9_][A-Za-z0-9_.\/-]*$/ {
    print "embed.awk: this file name cannot be embedded: " $0 >"/dev/stderr"
    failed = 1
    exit 1
}

!(sum in first) {
    first[sum] = n
    printf "static const unsigned char embedded_%d[] = {\n#embed \"../%s\" suffix(,)\n0};\n", n, $0
}

{
    data[n + 0] = first[sum]
    sub(/^build\//, "") # files that the build has unpacked
    names[n++] = $0
}

END {
    if (failed)
        exit 1
    print "\nconst struct embedded_file embedded_files[] = {"
    for (i = 0; i < n; i++)
        printf "    {\"%s\", embedded_%d, embedded_%d + sizeof embedded_%d - 1},\n", names[i], data[i], data[i], data[i]
    print "    {0},\n};"
}
