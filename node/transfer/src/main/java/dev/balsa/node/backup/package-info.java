/** Full backups and the continuous change log, in a directory or an S3 bucket, and point-in-time restore. */
@NullMarked
package dev.balsa.node.backup;

import org.jspecify.annotations.NullMarked;
