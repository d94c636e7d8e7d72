/* Stands in for the driver of a sensor without power: reading a file that begins with "asleep" fails with EAGAIN. */
#include <errno.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

ssize_t read(int file, void *buffer, size_t size) {
    ssize_t count = syscall(SYS_read, file, buffer, size);
    if (count < 6 || memcmp(buffer, "asleep", 6)) return count;
    errno = EAGAIN;
    return -1;
}
