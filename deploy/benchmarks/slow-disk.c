/*
 * Gives a process a slow disk, through LD_PRELOAD. The file that SLOW_DISK names has two numbers, and may change at any time: bytes a
 * second (0 for no limit), and the milliseconds that each sync takes besides. A sync waits for the bytes that were written to its
 * descriptor since the last one. All syncs of the process share the rate, as on a throttled volume. If SLOW_DISK_LOG names a file,
 * each sync appends the nanoseconds for which it was held back.
 */
#define _GNU_SOURCE
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { DESCRIPTORS = 1 << 16, REQUEST_BYTES = 256 << 10 };
static const long SECOND = 1000000000;

static long unsynced[DESCRIPTORS];
static long busy_until;
static pthread_mutex_t queue = PTHREAD_MUTEX_INITIALIZER;

static long now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * SECOND + time.tv_nsec;
}

static void sleep_until(long nanos) {
    struct timespec time = {nanos / SECOND, nanos % SECOND};
    while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, NULL) != 0) {
    }
}

static void transfer(long bytes, long rate) {
    pthread_mutex_lock(&queue);
    long begin = now();
    long end = busy_until = (busy_until > begin ? busy_until : begin) + bytes * SECOND / rate;
    pthread_mutex_unlock(&queue);
    sleep_until(end);
}

static void note(long nanos) {
    const char *name = getenv("SLOW_DISK_LOG");
    FILE *log = name ? fopen(name, "ae") : NULL;
    if (!log) return;
    fprintf(log, "%ld\n", nanos);
    fclose(log);
}

static void delay(long bytes) {
    long rate, millis;
    const char *name = getenv("SLOW_DISK");
    FILE *speed = name ? fopen(name, "re") : NULL;
    if (!speed) return;
    int found = fscanf(speed, "%ld %ld", &rate, &millis);
    fclose(speed);
    if (found != 2) return;
    long began = now();
    for (; rate > 0 && bytes > 0; bytes -= REQUEST_BYTES) transfer(bytes < REQUEST_BYTES ? bytes : REQUEST_BYTES, rate);
    sleep_until(now() + millis * (SECOND / 1000));
    note(now() - began);
}

static long written(unsigned fd, long bytes) {
    if (bytes > 0) __atomic_add_fetch(&unsynced[fd % DESCRIPTORS], bytes, __ATOMIC_RELAXED);
    return bytes;
}

static long take(unsigned fd) { return __atomic_exchange_n(&unsynced[fd % DESCRIPTORS], 0, __ATOMIC_RELAXED); }

ssize_t write(int fd, const void *from, size_t bytes) { return written(fd, syscall(SYS_write, fd, from, bytes)); }

ssize_t writev(int fd, const struct iovec *from, int count) { return written(fd, syscall(SYS_writev, fd, from, count)); }

ssize_t pwrite64(int fd, const void *from, size_t bytes, off64_t at) {
    return written(fd, syscall(SYS_pwrite64, fd, from, bytes, at));
}

int close(int fd) {
    take(fd);
    return syscall(SYS_close, fd);
}

int fsync(int fd) {
    delay(take(fd));
    return syscall(SYS_fsync, fd);
}

int fdatasync(int fd) {
    delay(take(fd));
    return syscall(SYS_fdatasync, fd);
}
