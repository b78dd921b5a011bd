/**
 * The values of the tree as S3 sees it: keys, what is stored with an object, and the changes and queries of objects.
 *
 * <p>A key is bytes. Where it is a string here, each character stands for one byte, so that strings sort as S3 sorts keys.
 */
@NullMarked
package io.metroon.namespace.model.object;

import org.jspecify.annotations.NullMarked;
