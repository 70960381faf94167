package dev.balsa.node.command;

import dev.balsa.node.command.array.ArrayCommands;
import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.CommandTable;
import dev.balsa.node.command.hash.HashCommands;
import dev.balsa.node.command.hash.HashExpireCommands;
import dev.balsa.node.command.json.JsonArrayCommands;
import dev.balsa.node.command.json.JsonReadCommands;
import dev.balsa.node.command.json.JsonScalarCommands;
import dev.balsa.node.command.json.JsonWriteCommands;
import dev.balsa.node.command.key.ExpireCommands;
import dev.balsa.node.command.key.KeyCommands;
import dev.balsa.node.command.key.ObjectCommands;
import dev.balsa.node.command.key.SortCommands;
import dev.balsa.node.command.list.ListCommands;
import dev.balsa.node.command.list.ListPopCommands;
import dev.balsa.node.command.script.FunctionCommands;
import dev.balsa.node.command.script.ScriptCommands;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.node.command.search.SearchCommands;
import dev.balsa.node.command.search.SuggestionCommands;
import dev.balsa.node.command.series.SeriesCommands;
import dev.balsa.node.command.server.ClusterCommands;
import dev.balsa.node.command.server.ConnectionCommands;
import dev.balsa.node.command.server.PsyncCommands;
import dev.balsa.node.command.server.PubSubCommands;
import dev.balsa.node.command.server.RefusedCommands;
import dev.balsa.node.command.server.ServerCommands;
import dev.balsa.node.command.server.TransactionCommands;
import dev.balsa.node.command.server.UserCommands;
import dev.balsa.node.command.set.SetAlgebra;
import dev.balsa.node.command.set.SetCommands;
import dev.balsa.node.command.sketch.BloomCommands;
import dev.balsa.node.command.sketch.CountMinCommands;
import dev.balsa.node.command.sketch.CuckooCommands;
import dev.balsa.node.command.sketch.TDigestCommands;
import dev.balsa.node.command.sketch.TopKCommands;
import dev.balsa.node.command.sortedset.GeoCommands;
import dev.balsa.node.command.sortedset.SortedSetAlgebraCommands;
import dev.balsa.node.command.sortedset.SortedSetCommands;
import dev.balsa.node.command.sortedset.SortedSetPopCommands;
import dev.balsa.node.command.sortedset.SortedSetRangeCommands;
import dev.balsa.node.command.sortedset.SortedSetScanCommands;
import dev.balsa.node.command.stream.IdempotencyCommands;
import dev.balsa.node.command.stream.StreamClaimCommands;
import dev.balsa.node.command.stream.StreamCommands;
import dev.balsa.node.command.stream.StreamGroupCommands;
import dev.balsa.node.command.stream.StreamInfoCommands;
import dev.balsa.node.command.stream.StreamReadCommands;
import dev.balsa.node.command.string.BitCommands;
import dev.balsa.node.command.string.CounterCommands;
import dev.balsa.node.command.string.HyperLogLogCommands;
import dev.balsa.node.command.string.StringCommands;
import dev.balsa.node.command.vector.VectorSetCommands;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;

/** The table of all commands, assembled from the tables of the command families. */
public final class Commands {
    public static final CommandTable TABLE = new CommandTable(List.of(
            StringCommands.TABLE,
            CounterCommands.TABLE,
            HashCommands.TABLE,
            HashExpireCommands.TABLE,
            SetCommands.TABLE,
            SetAlgebra.TABLE,
            ListCommands.TABLE,
            ListPopCommands.TABLE,
            SortCommands.TABLE,
            SortedSetCommands.TABLE,
            SortedSetRangeCommands.TABLE,
            SortedSetPopCommands.TABLE,
            SortedSetScanCommands.TABLE,
            SortedSetAlgebraCommands.TABLE,
            GeoCommands.TABLE,
            BitCommands.TABLE,
            HyperLogLogCommands.TABLE,
            StreamCommands.TABLE,
            StreamReadCommands.TABLE,
            StreamGroupCommands.TABLE,
            StreamClaimCommands.TABLE,
            StreamInfoCommands.TABLE,
            IdempotencyCommands.TABLE,
            JsonWriteCommands.TABLE,
            JsonReadCommands.TABLE,
            JsonScalarCommands.TABLE,
            JsonArrayCommands.TABLE,
            BloomCommands.TABLE,
            CuckooCommands.TABLE,
            CountMinCommands.TABLE,
            TopKCommands.TABLE,
            TDigestCommands.TABLE,
            VectorSetCommands.TABLE,
            ArrayCommands.TABLE,
            SeriesCommands.TABLE,
            SearchCommands.TABLE,
            SuggestionCommands.TABLE,
            KeyCommands.TABLE,
            ObjectCommands.TABLE,
            ExpireCommands.TABLE,
            ConnectionCommands.TABLE,
            TransactionCommands.TABLE,
            PubSubCommands.TABLE,
            ScriptCommands.TABLE,
            FunctionCommands.TABLE,
            UserCommands.TABLE,
            ServerCommands.TABLE,
            ClusterCommands.TABLE,
            PsyncCommands.TABLE,
            RefusedCommands.TABLE));

    private Commands() {}

    /** Returns a call whose scripts have access only to the keyspace. */
    public static Call call(ReplicaState state, Args args, RespWriter reply) {
        return new Call(state, args, reply, new Scripting(TABLE, Scripting.Surroundings.NONE));
    }
}
