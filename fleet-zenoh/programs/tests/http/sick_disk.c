/* Makes the disk of a program slow or full, when it is preloaded: cc -shared -fPIC -o sick_disk.so sick_disk.c
   Each sync reads the file that SICK_DISK names. That holds `full`, or the milliseconds to wait. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static int sync_as_told(long number, int descriptor) {
    char word[16] = "";
    const char *path = getenv("SICK_DISK");
    FILE *told = path ? fopen(path, "re") : NULL;
    if (told) {
        if (fscanf(told, "%15s", word) != 1) word[0] = 0;
        fclose(told);
    }
    if (strcmp(word, "full") == 0) {
        errno = ENOSPC;
        return -1;
    }
    usleep((useconds_t)atoi(word) * 1000);
    return (int)syscall(number, descriptor);
}

int fsync(int descriptor) { return sync_as_told(SYS_fsync, descriptor); }
int fdatasync(int descriptor) { return sync_as_told(SYS_fdatasync, descriptor); }
