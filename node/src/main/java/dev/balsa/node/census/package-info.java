/** Which keys take the memory: counted by the way, so that the answer is there when somebody asks. */
@NullMarked
package dev.balsa.node.census;

import org.jspecify.annotations.NullMarked;
