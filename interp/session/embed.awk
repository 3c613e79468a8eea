# embed.awk: reads the output of sha256sum, and writes the C file that contains these files, each content once.
# embedded.h describes the result.

BEGIN {
    print "/* Made by interp/session/embed.awk. */"
    print "#include \"session/embedded.h\"\n"
    # .popsection restores the previous section. quorate assumes that the compiler does not notice a change of the section inside __asm__.
    print "#define FILE_DATA(n, path)                                                                                        \\"
    print "    __asm__(\".pushsection .rodata\\nembedded_\" #n \":\\n.incbin \\\"\" path \"\\\"\\n\"                              \\"
    print "            \"embedded_\" #n \"_end:\\n.byte 0\\n.popsection\\n\");                                                   \\"
    print "    extern const unsigned char embedded_##n[], embedded_##n##_end[] __attribute__((visibility(\"hidden\")))\n"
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
    printf "FILE_DATA(%d, \"%s\");\n", n, $0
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
        printf "    {\"%s\", embedded_%d, embedded_%d_end},\n", names[i], data[i], data[i]
    print "    {0},\n};"
}
