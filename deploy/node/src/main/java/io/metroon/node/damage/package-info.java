/** Leads from chunks that are lost or lack copies to the names of their files, for {@code metroon fsck} and for backups. */
@NullMarked
package io.metroon.node.damage;

import org.jspecify.annotations.NullMarked;
