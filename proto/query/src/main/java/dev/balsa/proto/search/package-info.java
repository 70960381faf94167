/**
 * The part of search that the groups and the frontends share: index definitions, requests, aggregation, and the merging
 * of the groups' results. Text is held with one char per byte.
 */
@NullMarked
package dev.balsa.proto.search;

import org.jspecify.annotations.NullMarked;
