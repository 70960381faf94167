#!/bin/sh
# Emulates 'balsa status --porcelain' for images of cluster version 3 and below, whose output can no longer change.

older_status() {
    output=$(balsa status --json "$@" 2>&1)
    section='' host='' count=0 initial=0 verdict=no
    while IFS= read -r line; do
        case $line in '  "'*) section=${line%%:*} ;; esac
        value=${line#*: }
        value=${value%,}
        case $section$line in
            '  "healthy"  "healthy": true'*) verdict=yes ;;
            '  "groups"    {') count=$((count + 1)) ;;
            '  "nodes"      "host": '*) host=${value#\"} ;;
            '  "nodes"      "state": "down"'*) echo "node down ${host%\"}" ;;
            '  "nodes"      "state": '*) echo "node up ${host%\"}" ;;
            '  "nodes"      "first-groups": '[1-9]*) initial=$value ;;
        esac
    done <<END
$output
END
    if [ "$host" ]; then
        printf 'healthy %s\ngroups %s\ninitial-groups %s\n' "$verdict" "$count" "$initial"
        return
    fi
    case $output in
        *WRONGPASS* | *NOAUTH* | *NOPERM*) echo "error denied" ;;
        *'is unknown'* | *'Connection refused'*) echo "error absent" ;;
        *) echo "error other" ;;
    esac
    printf '%s\n' "$output"
}
