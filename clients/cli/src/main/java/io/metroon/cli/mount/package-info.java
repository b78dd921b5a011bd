/** {@code mount} and {@code unmount}: mounts the namespace on this machine, by itself or with davfs2 or rclone. */
@NullMarked
package io.metroon.cli.mount;

import org.jspecify.annotations.NullMarked;
