package dev.balsa.node.client;

import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Describes I/O errors to users. Stateless. */
public final class IoErrors {
    private IoErrors() {}

    /** Returns a message that names the cause; the JDK's message is often only the name of the file. */
    public static String reason(IOException e) {
        return switch (e) {
            case AccessDeniedException file -> file.getFile() + ": permission denied";
            case NoSuchFileException file -> file.getFile() + ": no such file or directory";
            case NotDirectoryException file -> file.getFile() + " is not a directory";
            case FileAlreadyExistsException file -> file.getFile() + " already exists and is not a directory";
            case FileSystemException file when file.getReason() != null -> file.getFile() + ": " + file.getReason();
            case UnknownHostException host -> "the host " + host.getMessage() + " is unknown";
            default -> e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
        };
    }
}
