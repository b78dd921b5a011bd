/** What Linux keeps in another form than the namespace: ids of users and groups, and access control lists. */
@NullMarked
package io.metroon.fuse.linux;

import org.jspecify.annotations.NullMarked;
