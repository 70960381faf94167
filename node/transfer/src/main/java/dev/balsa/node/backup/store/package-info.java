/** The destinations of backups: a directory or an S3 bucket, with optional encryption. */
@NullMarked
package dev.balsa.node.backup.store;

import org.jspecify.annotations.NullMarked;
