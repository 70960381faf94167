package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.rpc.CliRequests.AddLearnersRequest;
import com.alipay.sofa.jraft.rpc.CliRequests.LearnersOpResponse;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequestProcessor;
import com.google.protobuf.Message;
import dev.balsa.raft.jraft.Contacts.Stamp;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Carries the exchange of stamps of the {@link OldCopyCheck}. The messages are JRaft's AddLearnersRequest and its
 * response, which are otherwise unused, with the fields of a {@link Contact} as learners. A response without learners
 * means that the responder has no such replica. Thread-safe.
 */
final class ContactProcessor extends RpcRequestProcessor<AddLearnersRequest> {
    private final Function<String, @Nullable JRaftGroup> groups;

    /**
     * One direction of an exchange.
     *
     * @param stamp the sender's stamp for the receiver
     * @param seen the highest stamp that the receiver has presented to the sender
     * @param outdated whether the sender waits to be admitted again
     */
    record Contact(String from, Stamp stamp, Stamp seen, boolean outdated) {
        private List<String> fields() {
            return List.of(
                    from,
                    Long.toString(stamp.admission()),
                    Long.toString(stamp.count()),
                    Long.toString(seen.admission()),
                    Long.toString(seen.count()),
                    Boolean.toString(outdated));
        }

        private static Contact of(List<String> fields) {
            return new Contact(
                    fields.get(0),
                    new Stamp(Long.parseLong(fields.get(1)), Long.parseLong(fields.get(2))),
                    new Stamp(Long.parseLong(fields.get(3)), Long.parseLong(fields.get(4))),
                    Boolean.parseBoolean(fields.get(5)));
        }
    }

    ContactProcessor(Function<String, @Nullable JRaftGroup> groups) {
        // On the transport's control lane.
        super(null, LearnersOpResponse.getDefaultInstance());
        this.groups = groups;
    }

    static AddLearnersRequest request(String group, String peer, Contact contact) {
        return AddLearnersRequest.newBuilder()
                .setGroupId(group)
                .setLeaderId(peer)
                .addAllLearners(contact.fields())
                .build();
    }

    /** Returns the contact in a reply, or null if it has none. */
    static @Nullable Contact contactIn(@Nullable Object reply) {
        return reply instanceof LearnersOpResponse response && response.getNewLearnersCount() > 0
                ? Contact.of(response.getNewLearnersList())
                : null;
    }

    @Override
    public Message processRequest(AddLearnersRequest request, RpcRequestClosure done) {
        JRaftGroup group = groups.apply(request.getGroupId());
        Contact answer = group == null || !group.self().equals(request.getLeaderId())
                ? null
                : group.oldCopyCheck().answer(Contact.of(request.getLearnersList()));
        return LearnersOpResponse.newBuilder()
                .addAllNewLearners(answer == null ? List.of() : answer.fields())
                .build();
    }

    @Override
    public String interest() {
        return AddLearnersRequest.class.getName();
    }
}
