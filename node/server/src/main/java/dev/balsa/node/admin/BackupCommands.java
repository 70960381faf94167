package dev.balsa.node.admin;

import dev.balsa.node.backup.Backup;
import dev.balsa.node.backup.BackupStatus;
import dev.balsa.node.backup.Period;
import dev.balsa.node.metrics.NodeState;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;

/** BALSA BACKUP and BALSA BACKUPS, for the node's scheduled backups. Immutable. */
record BackupCommands(NodeState node) {
    private static final long BACKUPS_DEFAULT = 20;

    List<AdminRow> table() {
        return List.of(
                new AdminRow(InternalCommand.BACKUP, this::begin), new AdminRow(InternalCommand.BACKUPS, this::list));
    }

    // BALSA BACKUP
    private void begin(AdminCall call) {
        if (node.backUp()) {
            call.reply().simple("Backup started");
        } else {
            call.reply()
                    .error(
                            node.backups().copying()
                                    ? "ERR a backup is already in progress"
                                    : "ERR this node does not write backups: the leader of the metadata group does, if"
                                            + " backup-to is set");
        }
    }

    // BALSA BACKUPS [count]: the destination, the status, the backups and the restorable periods, newest first.
    private void list(AdminCall call) {
        Long count = call.onlyNumber(BACKUPS_DEFAULT);
        if (count == null) {
            return;
        }
        BackupStatus now = node.backups();
        RespWriter reply = call.reply();
        reply.map(8);
        reply.entry("place", now.place());
        reply.entry("log-millis", now.logMillis());
        reply.entry("copying", now.copying() ? 1 : 0);
        reply.entry("trouble", now.error());
        reply.bulk("backups");
        List<Backup> newest =
                now.backups().reversed().stream().limit(Math.max(0, count)).toList();
        reply.array(newest.size());
        for (Backup backup : newest) {
            reply.array(3);
            reply.bulk(backup.id());
            reply.integer(backup.recoveryPoint().toEpochMilli());
            reply.integer(backup.bytes());
        }
        reply.entry("gap", now.gap());
        reply.entry("buffer-bytes", node.backupBufferBytes());
        reply.bulk("periods");
        List<Period> periods =
                now.periods().reversed().stream().limit(Math.max(0, count)).toList();
        reply.array(periods.size());
        for (Period period : periods) {
            reply.array(2);
            reply.integer(period.from().toEpochMilli());
            reply.integer(period.to().toEpochMilli());
        }
    }
}
