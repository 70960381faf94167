package dev.balsa.node.admin;

import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;

/** DEBUG PROTOCOL: a sample value of each RESP type, for client tests. */
final class ProtocolSample {
    static final String TYPES = "string|integer|double|bignum|null|array|set|map|attrib|push|verbatim|true|false";

    private static final byte[] ATTRIBUTES = "|1\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int ELEMENTS = 3;

    private ProtocolSample() {}

    static void write(String type, RespWriter reply) {
        switch (type) {
            case "string" -> reply.bulk("Hello World");
            case "integer" -> reply.integer(12345);
            case "double" -> reply.real(3.141);
            case "bignum" -> reply.bigNumber("1234567999999999999999999999999999999");
            case "null" -> reply.nil();
            case "array" -> {
                reply.array(ELEMENTS);
                numbers(reply);
            }
            case "set" -> {
                reply.set(ELEMENTS);
                numbers(reply);
            }
            case "map" -> {
                reply.map(ELEMENTS);
                for (int i = 0; i < ELEMENTS; i++) {
                    reply.integer(i);
                    reply.bool(i == 1);
                }
            }
            case "attrib" -> attribute(reply);
            case "push" -> push(reply);
            case "verbatim" -> reply.verbatim("txt", "This is a verbatim\nstring");
            case "true" -> reply.bool(true);
            case "false" -> reply.bool(false);
            default -> reply.error("ERR Wrong protocol type name. Please use one of the following: " + TYPES);
        }
    }

    private static void numbers(RespWriter reply) {
        for (int i = 0; i < ELEMENTS; i++) {
            reply.integer(i);
        }
    }

    /** RESP2 has no attributes. A reply follows in both protocols. */
    private static void attribute(RespWriter reply) {
        if (reply.protocol() > 2) {
            reply.raw(ATTRIBUTES, 0, ATTRIBUTES.length);
            reply.bulk("key-popularity");
            reply.array(2);
            reply.bulk("key:123");
            reply.integer(90);
        }
        reply.bulk("Some real reply following the attribute");
    }

    private static void push(RespWriter reply) {
        if (reply.protocol() == 2) {
            reply.error("ERR RESP2 is not supported by this command");
            return;
        }
        reply.push(2);
        reply.bulk("server-cpu-usage");
        reply.integer(42);
        reply.bulk("Some real reply following the push reply");
    }
}
