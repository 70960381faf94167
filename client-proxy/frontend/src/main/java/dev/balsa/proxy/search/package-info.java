/** The frontend's part of search: it asks every group, checks that their answers are complete, and merges them. */
@NullMarked
package dev.balsa.proxy.search;

import org.jspecify.annotations.NullMarked;
