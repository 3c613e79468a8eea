library: [runbooks/, hooks/]
