#!/bin/sh
# Functions of the hooks. The image has no program but the shell and balsa.
# Environment: NAME (of the StatefulSet), DOMAIN (of its pods), REPLICAS, WAIT_SECONDS, TLS_OPTIONS.
# shellcheck disable=SC2034,SC2086  # the hooks read the variables; TLS_OPTIONS is a list of words

# Writing a class archive takes memory, and a hook runs only once.
export CACHE_DIRECTORY=

fail() {
    echo "$*" >&2
    exit 1
}

# Fails if a secret does not exist yet.
load_credentials() {
    [ -e /etc/balsa/auth/password ] && { [ -z "$TLS_OPTIONS" ] || [ -e /etc/balsa/tls/tls.crt ]; } || return 1
    IFS= read -r REDISCLI_AUTH </etc/balsa/auth/password
    export REDISCLI_AUTH
}

# Runs a balsa command against the node that answered last.
cluster() {
    balsa cluster "$@" --addr "$address" $TLS_OPTIONS
}

# Reads the status in $report. Sets members and down (ordinals, highest first), groups, initial_groups and healthy;
# after a failure, cause and message.
parse_report() {
    members='' down='' groups=0 initial_groups=0 healthy='' cause='' message='' hosts=' '
    while read -r field value rest; do
        case $field in
            healthy) healthy=$value ;;
            groups) groups=$value ;;
            initial-groups) initial_groups=$value ;;
            node) hosts="$hosts$value:${rest%% *} " ;;
            error) cause=$value ;;
            *) message="${message:+$message }$field $value $rest" ;;
        esac
    done <<EOF
$report
EOF
    for ordinal in 8 7 6 5 4 3 2 1 0; do
        case $hosts in *":$NAME-$ordinal.$DOMAIN "*) members="$members $ordinal" ;; esac
        case $hosts in *" down:$NAME-$ordinal.$DOMAIN "*) down="$down $ordinal" ;; esac
    done
    [ -n "$members" ]
}

# Reads the status from the first node that answers, and sets address to that node. If none answers, the function fails,
# and sets error to a reason other than that the node does not run, if there is one.
read_status() {
    error='' candidate=0
    while [ "$candidate" -lt "$REPLICAS" ]; do
        address=$NAME-$candidate.$DOMAIN:6479
        # The exit status of this command also covers problems that do not concern the hooks.
        report=$(balsa status --porcelain --addr "$address" $TLS_OPTIONS 2>&1)
        parse_report && return
        if [ -z "$cause$healthy" ]; then
            report=$(older_status --addr "$address" $TLS_OPTIONS)
            parse_report && return
        fi
        case $cause in
            denied)
                error="$message (the auth secret must have the current password of the default user)"
                return 1
                ;;
            absent) ;;
            *) error=${message:-$address belongs to another cluster} ;;
        esac
        candidate=$((candidate + 1))
    done
    return 1
}

# Repeats a function for up to WAIT_SECONDS, until it succeeds. The function describes a failure in the variable reason.
await() {
    IFS=. read -r started _ </proc/uptime
    shown=''
    until "$1"; do
        [ "$reason" = "$shown" ] || echo "waiting: $reason"
        shown=$reason
        IFS=. read -r now _ </proc/uptime
        [ $((now - started)) -lt "$WAIT_SECONDS" ] || return 1
    done
}

# Succeeds if every pod is a member that responds, and every group has a leader.
is_complete() {
    read_status || {
        reason="no node answers${error:+: $error}"
        return 1
    }
    reason="not all $REPLICAS nodes are up, or a group has no leader"
    set -- $members
    [ "$healthy" = yes ] && [ $# -ge "$REPLICAS" ]
}
