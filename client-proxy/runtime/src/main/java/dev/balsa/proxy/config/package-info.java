/** Directives of nodes and proxies: parsing, validation, CONFIG SET and CONFIG REWRITE. */
@NullMarked
package dev.balsa.proxy.config;

import org.jspecify.annotations.NullMarked;
