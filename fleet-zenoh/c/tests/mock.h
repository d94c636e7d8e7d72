/* Plays `robot` on a socket in a folder of its own. The clock is the test's, unless it sets `real_clock`. */
#define _POSIX_C_SOURCE 200809L
#include <stdbool.h>
#include <time.h>

static bool real_clock;
static double clock_now = 1000;

static int test_clock(clockid_t id, struct timespec *now) {
    if (real_clock) return clock_gettime(id, now);
    now->tv_sec = (time_t)clock_now;
    now->tv_nsec = (long)((clock_now - (double)now->tv_sec) * 1e9);
    return 0;
}
#define clock_gettime test_clock
#include "../fleet_body.h"
#undef clock_gettime

#include <math.h>
#include <stdarg.h>

static const char *test_name = "";
static char heard[1 << 16]; /* the last line of the body */

#define CHECK(condition) check(condition, #condition, __FILE__, __LINE__)
#define SAME(a, b) CHECK(strcmp(a, b) == 0)
#define NEAR(a, b) CHECK(fabs((a) - (b)) < 1e-5)

static inline void check(bool holds, const char *condition, const char *file, int line) {
    if (holds) return;
    fprintf(stderr, "%s:%d: %s: failed: %s\nthe last line of the body: %.300s\n", file, line, test_name, condition, heard);
    exit(1);
}

static char folder[80];
static struct sockaddr_un address;
static int listener = -1, peer = -1;
static char inbox[1 << 17];
static size_t inbox_used;

static inline void remove_folder(void) {
    unlink(address.sun_path);
    rmdir(folder);
}
static inline void make_folder(void) {
    snprintf(folder, sizeof folder, "%s/bodyXXXXXX", getenv("TMPDIR") ? getenv("TMPDIR") : "/tmp");
    CHECK(mkdtemp(folder) != NULL);
    address.sun_family = AF_UNIX;
    snprintf(address.sun_path, sizeof address.sun_path, "%s/body.sock", folder);
    atexit(remove_folder);
}
static inline void start_listening(void) {
    listener = socket(AF_UNIX, SOCK_STREAM, 0);
    CHECK(!fcntl(listener, F_SETFD, FD_CLOEXEC));
    CHECK(!bind(listener, (struct sockaddr *)&address, sizeof address) && !listen(listener, 4));
}
static inline void hang_up(void) {
    if (peer >= 0) close(peer);
    peer = -1;
    inbox_used = 0;
}
static inline void stop_listening(void) {
    hang_up();
    if (listener >= 0) close(listener);
    listener = -1;
    unlink(address.sun_path);
}
static inline bool readable(int fd, int milliseconds) {
    struct pollfd wait = {fd, POLLIN, 0};
    return poll(&wait, 1, milliseconds) == 1;
}
static inline bool accepted(int milliseconds) {
    if (!readable(listener, milliseconds)) return false;
    hang_up();
    peer = accept(listener, NULL, NULL);
    return !fcntl(peer, F_SETFL, O_NONBLOCK);
}
/* The next line of the body, or the empty text if none comes. */
static inline const char *hear_within(int milliseconds) {
    char *end;
    heard[0] = 0;
    while (!(end = memchr(inbox, '\n', inbox_used))) {
        ssize_t n = readable(peer, milliseconds) ? read(peer, inbox + inbox_used, sizeof inbox - inbox_used) : 0;
        if (n <= 0) return heard;
        inbox_used += (size_t)n;
    }
    size_t length = (size_t)(end - inbox);
    CHECK(length < sizeof heard);
    memcpy(heard, inbox, length);
    heard[length] = 0;
    memmove(inbox, end + 1, inbox_used -= length + 1);
    return heard;
}
/* The tests write ' for ", so that lines stay readable. */
static inline char *quoted(const char *text) {
    static char line[4096];
    CHECK(strlen(text) < sizeof line);
    strcpy(line, text);
    for (char *p = line; (p = strchr(p, '\''));) *p = '"';
    return line;
}
static inline void say(const char *format, ...) {
    char text[4096];
    va_list arguments;
    va_start(arguments, format);
    size_t length = (size_t)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    char *line = quoted(text);
    line[length++] = '\n';
    CHECK(send(peer, line, length, MSG_NOSIGNAL) == (ssize_t)length);
}
