package dev.balsa.node.backup;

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
import java.util.Arrays;
import java.util.List;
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
final class EncryptedStore implements Store {
    private static final byte[] MAGIC = "BALSASEALED1".getBytes(StandardCharsets.US_ASCII);
    private static final int SALT_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final int PIECE_BYTES = 64 << 10;
    private static final int KEY_BYTES_LEAST = 16;

    private final Store store;
    private final byte[] key;

    private EncryptedStore(Store store, byte[] key) {
        this.store = store;
        this.key = key;
    }

    /** @param file the key file, whose whole content is the key, in any format */
    static EncryptedStore of(Store store, Path file) {
        try {
            byte[] content = Files.readAllBytes(file);
            if (content.length < KEY_BYTES_LEAST) {
                throw new UserError(file + " is too short for a key: generate one with 'openssl rand -hex 32'");
            }
            return new EncryptedStore(store, BackupRun.sha256().digest(content));
        } catch (IOException e) {
            throw new UserError("cannot read the key file: " + IoErrors.reason(e));
        }
    }

    static boolean isEncrypted(byte[] beginning) {
        return Arrays.equals(beginning, 0, Math.min(MAGIC.length, beginning.length), MAGIC, 0, MAGIC.length);
    }

    private SecretKeySpec keyOf(String name, byte[] salt) throws GeneralSecurityException {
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
            try (Encryptor sealing = new Encryptor(into, keyOf(name, salt))) {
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
            return new Decryptor(in, keyOf(name, in.readNBytes(SALT_BYTES)), name);
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    @Override
    public List<Item> list(String beginning) throws IOException {
        return store.list(beginning);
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
        private final SecretKeySpec own;
        private final String name;
        private byte[] piece = {};
        private int at;
        private long number;
        private boolean last;

        Decryptor(InputStream in, SecretKeySpec own, String name) {
            this.in = new DataInputStream(in);
            this.own = own;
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
            } catch (EOFException e) {
                throw new IOException(name + " is damaged: it is truncated", e);
            }
            try {
                piece = open(sealed, false);
            } catch (GeneralSecurityException e) {
                piece = openLast(sealed);
                last = true;
            }
            at = 0;
            number++;
        }

        private byte[] openLast(byte[] sealed) throws IOException {
            try {
                return open(sealed, true);
            } catch (GeneralSecurityException e) {
                throw new UserError(name + " was encrypted with another key, or has been modified");
            }
        }

        private byte[] open(byte[] sealed, boolean end) throws GeneralSecurityException {
            return cipher(Cipher.DECRYPT_MODE, own, number, end).doFinal(sealed);
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
