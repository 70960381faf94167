package dev.balsa.proxy.transaction;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Builds a request from the arguments of others. They may be large, so each is copied only once, at the end. */
final class RequestBuilder {
    private final List<Word> words = new ArrayList<>();
    private long bytes;

    private static final class Word {
        private final byte[] array;
        private final int offset;
        private final int length;

        Word(byte[] array, int offset, int length) {
            this.array = array;
            this.offset = offset;
            this.length = length;
        }
    }

    private void add(Word word) {
        words.add(word);
        bytes += word.length + Args.FRAMING_MAX_BYTES;
    }

    void add(String word) {
        add(word.getBytes(StandardCharsets.ISO_8859_1));
    }

    void add(byte[] word) {
        add(new Word(word, 0, word.length));
    }

    void addAll(Args args) {
        for (int i = 0; i < args.count(); i++) {
            add(new Word(args.array(), args.offset(i), args.length(i)));
        }
    }

    /** Returns the request: {@code command}, followed by all added arguments. */
    Args request(InternalCommand command) {
        RequestBuilder whole = new RequestBuilder();
        whole.add(InternalCommand.CONTAINER);
        whole.add(command.word());
        words.forEach(whole::add);
        return whole.request();
    }

    private Args request() {
        RespWriter text = new RespWriter(Math.toIntExact(bytes + Args.FRAMING_MAX_BYTES * 2));
        text.array(words.size());
        int[] at = new int[words.size()];
        for (int i = 0; i < at.length; i++) {
            Word word = words.get(i);
            text.bulk(word.array, word.offset, word.length);
            at[i] = text.length() - 2 - word.length;
        }
        Args request = new Args();
        request.reset(text.array());
        for (int i = 0; i < at.length; i++) {
            request.add(at[i], words.get(i).length);
        }
        request.span(0, text.length());
        request.lasting();
        return request;
    }
}
