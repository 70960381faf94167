package dev.balsa.node.backup.store;

import dev.balsa.node.client.IoErrors;
import dev.balsa.proto.error.UserError;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/*
 *     "BALSASEALED1"  salt                     per-file key: HMAC(key, salt, name)
 *     length  chunk                            AES-GCM, with the chunk number as the nonce
 *     length  chunk                            the last chunk is flagged, so truncation is detected
 */

/** Wraps a store with authenticated encryption. Unencrypted files are read as they are. Thread-safe. */
public final class EncryptedStore implements Store {
    private static final byte[] MAGIC = "BALSASEALED1".getBytes(StandardCharsets.US_ASCII);
    private static final int SALT_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final int PIECE_BYTES = 64 << 10;
    private static final int KEY_BYTES_LEAST = 16;

    private final Store store;
    /** The first key encrypts, and any of them may decrypt. */
    private final List<byte[]> keys;

    private EncryptedStore(Store store, List<byte[]> keys) {
        this.store = store;
        this.keys = keys;
    }

    /** @param files the current key file, followed by earlier ones. The content of a file is the key, in any format */
    static EncryptedStore of(Store store, Path... files) {
        return new EncryptedStore(
                store,
                Stream.of(files)
                        .flatMap(EncryptedStore::spellings)
                        .distinct()
                        .map(text -> Sha256.create().digest(text.getBytes(StandardCharsets.ISO_8859_1)))
                        .toList());
    }

    /** Returns a key as it is, and with each line end: editors and password managers add or remove one. */
    private static Stream<String> spellings(Path file) {
        try {
            String content = Files.readString(file, StandardCharsets.ISO_8859_1);
            if (content.length() < KEY_BYTES_LEAST) {
                throw new UserError(file + " is too short for a key: generate one with 'openssl rand -hex 32'");
            }
            String bare = content.replaceFirst("[\r\n]+\\z", "");
            return Stream.of(content, bare, bare + "\n", bare + "\r\n");
        } catch (IOException e) {
            throw new UserError("cannot read the key file: " + IoErrors.reason(e));
        }
    }

    public static boolean isEncrypted(byte[] beginning) {
        return Arrays.equals(beginning, 0, Math.min(MAGIC.length, beginning.length), MAGIC, 0, MAGIC.length);
    }

    private static SecretKeySpec keyOf(byte[] key, String name, byte[] salt) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        mac.update(salt);
        return new SecretKeySpec(mac.doFinal(name.getBytes(StandardCharsets.UTF_8)), "AES");
    }

    private static Cipher cipher(int mode, SecretKeySpec own, long number, boolean last)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putLong(number).array();
        cipher.init(mode, own, new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(new byte[] {(byte) (last ? 1 : 0)});
        return cipher;
    }

    @Override
    public void put(String name, Content content) throws IOException {
        store.put(name, into -> {
            byte[] salt = new byte[SALT_BYTES];
            new SecureRandom().nextBytes(salt);
            into.write(MAGIC);
            into.write(salt);
            try (Encryptor sealing = new Encryptor(into, keyOf(keys.getFirst(), name, salt))) {
                content.write(sealing);
                sealing.finish();
            } catch (GeneralSecurityException e) {
                throw new IOException(e);
            }
        });
    }

    @Override
    public InputStream open(String name) throws IOException {
        InputStream in = store.open(name);
        byte[] beginning = in.readNBytes(MAGIC.length);
        if (!isEncrypted(beginning)) {
            // The file was written before a key was configured.
            return new SequenceInputStream(new ByteArrayInputStream(beginning), in);
        }
        try {
            byte[] salt = in.readNBytes(SALT_BYTES);
            List<SecretKeySpec> candidates = new ArrayList<>();
            for (byte[] key : keys) {
                candidates.add(keyOf(key, name, salt));
            }
            return new Decryptor(in, candidates, name);
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void list(String directory, Visitor visitor) throws IOException {
        store.list(directory, visitor);
    }

    @Override
    public void delete(String name) throws IOException {
        store.delete(name);
    }

    @Override
    public void tidy() throws IOException {
        store.tidy();
    }

    @Override
    public String toString() {
        return store.toString();
    }

    /** Encrypts the output in chunks. */
    private static final class Encryptor extends OutputStream {
        private final DataOutputStream out;
        private final SecretKeySpec own;
        private final byte[] piece = new byte[PIECE_BYTES];
        private int filled;
        private long number;

        Encryptor(OutputStream out, SecretKeySpec own) {
            this.out = new DataOutputStream(out);
            this.own = own;
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] from, int offset, int length) throws IOException {
            for (int done = 0; done < length; ) {
                if (filled == piece.length) {
                    seal(false);
                }
                int count = Math.min(length - done, piece.length - filled);
                System.arraycopy(from, offset + done, piece, filled, count);
                filled += count;
                done += count;
            }
        }

        private void seal(boolean last) throws IOException {
            try {
                byte[] sealed = cipher(Cipher.ENCRYPT_MODE, own, number++, last).doFinal(piece, 0, filled);
                out.writeInt(sealed.length);
                out.write(sealed);
                filled = 0;
            } catch (GeneralSecurityException e) {
                throw new IOException(e);
            }
        }

        void finish() throws IOException {
            seal(true);
            out.flush();
        }
    }

    /** Decrypts and authenticates the chunks. */
    private static final class Decryptor extends InputStream {
        private final DataInputStream in;
        /** A file does not name its key, so the first chunk selects it. */
        private List<SecretKeySpec> candidates;

        private final String name;
        private byte[] piece = {};
        private int at;
        private long number;
        private boolean last;

        Decryptor(InputStream in, List<SecretKeySpec> candidates, String name) {
            this.in = new DataInputStream(in);
            this.candidates = candidates;
            this.name = name;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            while (at == piece.length) {
                if (last) {
                    return -1;
                }
                next();
            }
            int count = Math.min(length, piece.length - at);
            System.arraycopy(piece, at, into, offset, count);
            at += count;
            return count;
        }

        private void next() throws IOException {
            byte[] sealed;
            try {
                int length = in.readInt();
                if (length < 0 || length > 2 * PIECE_BYTES) {
                    throw new EOFException();
                }
                sealed = new byte[length];
                in.readFully(sealed);
            } catch (EOFException _) {
                throw new DamagedException(name + " is damaged: it is truncated");
            }
            for (SecretKeySpec key : candidates) {
                if (decrypt(sealed, key, false) || decrypt(sealed, key, true)) {
                    candidates = List.of(key);
                    at = 0;
                    number++;
                    return;
                }
            }
            throw new WrongKeyError(
                    name + " was encrypted with another key, or has been modified. After a change of the key,"
                            + " list both key files, as NEW:OLD");
        }

        private boolean decrypt(byte[] sealed, SecretKeySpec key, boolean end) {
            try {
                piece = cipher(Cipher.DECRYPT_MODE, key, number, end).doFinal(sealed);
                last = end;
                return true;
            } catch (GeneralSecurityException _) {
                return false;
            }
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
