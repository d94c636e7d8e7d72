/* A robot's body in C99 or C++11: the body's side of the protocol of `robot --body socket:PATH`.
 * See docs/src/body-protocol.md.
 * It needs only POSIX, starts no thread, and allocates once. Use a fleet_body from one thread at a time.
 * SPDX-License-Identifier: MIT OR Apache-2.0 */
#ifndef FLEET_BODY_H
#define FLEET_BODY_H

#if defined(__STRICT_ANSI__) && !defined(__cplusplus) && !defined(_POSIX_C_SOURCE) && !defined(_XOPEN_SOURCE)
#define _POSIX_C_SOURCE 200809L
#endif
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>
#ifndef CLOCK_MONOTONIC
#error "include fleet_body.h before all other headers, or compile with -D_POSIX_C_SOURCE=200809L"
#endif

/* Flags of fleet_body_open. Give exactly one of the first two: whether the motors stop when this program dies.
 * With FLEET_EXTENDS a drive grows while the body is on its way, and the body must follow all its points. */
enum { FLEET_STOPS_ITSELF = 1, FLEET_GOES_ON = 2, FLEET_RIDES_LIFTS = 4, FLEET_EXTENDS = 8 };
enum { FLEET_HEALTH_MAX = 24, FLEET_LOAD_MAX = 16, FLEET_POINTS_MAX = 1024 };

typedef enum {
    FLEET_NOTHING,   /* the time is up, or a signal came */
    FLEET_COMMAND,   /* start fleet_body_command */
    FLEET_STOP,      /* stop now, and call fleet_body_stopped once the body stands still */
    FLEET_WELCOME,   /* a connection has begun: see fleet_body_settings */
    FLEET_CONFIGURE, /* the speed limit or the fleet's parameters have changed */
    FLEET_ERROR      /* log fleet_body_error, and go on */
} fleet_event;

typedef enum { FLEET_DRIVE, FLEET_WORK, FLEET_ENTER, FLEET_DOCK, FLEET_CHARGE, FLEET_UNDOCK } fleet_kind;
typedef enum { FLEET_LEVEL_OK, FLEET_LEVEL_WARN, FLEET_LEVEL_ERROR } fleet_level;
typedef struct { const char *name; fleet_level level; const char *message; } fleet_health;

/* What the body knows of itself. All zeros means that it knows nothing. A number that is not finite is unknown. */
typedef struct {
    bool has_pose, has_battery, has_load;
    double x, y, heading;                  /* metres and radians, counter-clockwise */
    double battery;                        /* from 0 to 1 */
    double load;                           /* changes exactly when the body picks up or puts down */
    const char *unavailable;               /* why it can take no task now, or NULL */
    fleet_health health[FLEET_HEALTH_MAX]; /* entries without a name are unused */
} fleet_state;

/* What a command does not have is zero, or the empty text. No text is NULL. */
typedef struct {
    fleet_kind kind;
    uint64_t id;
    double x, y, heading; /* drive */
    bool has_heading;
    const char *site;
    const char *name, *action, *task; /* work; `task` is JSON */
    double service, load[FLEET_LOAD_MAX];
    size_t load_count;
    uint64_t stop, epoch, slot; /* of work; of work and enter; of enter */
    const char *resource;       /* enter */
    double to; /* charge */
} fleet_command;

/* What a body states for traffic control, in metres; `braking` in m/s². What is zero is left out, but `leeway` counts with
 * `has_leeway`: without that the body wants 1 m. */
typedef struct { double radius, pose_error, leeway, braking; bool has_leeway; } fleet_size;

/* A point of a drive. The first is that of the command. */
typedef struct { double x, y, heading; bool has_heading; const char *site; } fleet_point;

typedef struct {
    char robot[256];
    double stopping;             /* seconds within which the body must stand still */
    double speed, x, y, heading; /* for a body that is simulated */
    bool has_speed_limit;
    double speed_limit; /* metres a second */
} fleet_settings;

typedef struct fleet_body fleet_body;

/* Makes a body for the socket `path`, or for that in FLEET_BODY_SOCKET if `path` is NULL. fleet_body_next connects.
 * Returns NULL and sets errno if there is no path, it is too long, the flags are wrong, or memory is short. */
static inline fleet_body *fleet_body_open(const char *path, int flags);
/* Closes the socket and frees the body, which may be NULL. Stop the motors first. */
static inline void fleet_body_close(fleet_body *b);
/* Waits at most `timeout` seconds, rounded up to a millisecond, for the next event. */
static inline fleet_event fleet_body_next(fleet_body *b, double timeout);
/* The socket to wait for in your own loop, or -1 while there is none. It changes with each connection. */
static inline int fleet_body_fd(const fleet_body *b);
/* Reports the state. Call it at least ten times a second: it sends at most twenty lines a second. */
static inline void fleet_body_state(fleet_body *b, const fleet_state *state);
/* States the body's size. Call it before the first fleet_body_next. Later, a new radius counts from the next state, as for a
 * load, and the rest from the next connection. Returns false, and changes nothing, if a value is out of its range. */
static inline bool fleet_body_size(fleet_body *b, const fleet_size *size);
/* The command that has no answer yet, or NULL. Its texts stay valid until the first fleet_body_next after the answer. */
static inline const fleet_command *fleet_body_command(const fleet_body *b);
/* How many points the open drive has so far; 0 if there is none. fleet_body_next adds them, without an event. */
static inline size_t fleet_body_points(const fleet_body *b);
/* The point with this index, from 0, or NULL. It stays valid as long as the texts of the command. */
static inline const fleet_point *fleet_body_point(const fleet_body *b, size_t index);
/* How many metres the pose may be from the straight line that ends at this point. 0 without traffic control, or such a point. */
static inline double fleet_body_leeway(const fleet_body *b, size_t index);
/* The index of the point at which the straight line ends, for a body that has `passed` this many points: 0 at first, and the
 * index of a corner plus 1 once it has stood there. It moves on as the drive grows. If no point is left, it is their number. */
static inline size_t fleet_body_corner(const fleet_body *b, size_t passed);
/* For how many seconds from this moment the body may go on with its command. 0 means that it must stand still. */
static inline double fleet_body_time_left(const fleet_body *b);
/* After FLEET_STOP during work: the body stands, and still brings the work to a safe end, as by stowing its arm. If the task was
 * cancelled, `robot` then waits longer for the answer. This holds until the command ends. */
static inline void fleet_body_winds_down(fleet_body *b);
/* These end the command, once the body stands still. They return false if there is none. The texts may be NULL. */
static inline bool fleet_body_done(fleet_body *b, const fleet_state *state, const char *result);
static inline bool fleet_body_failed(fleet_body *b, const fleet_state *state, const char *why);
static inline bool fleet_body_stopped(fleet_body *b, const fleet_state *state);
/* The same, for a drive that has something in its way. Any other command fails. */
static inline bool fleet_body_blocked(fleet_body *b, const fleet_state *state, const char *why);
/* The same, for work of which nothing was done. The task is then tried again, where a failed action would wait for a person. */
static inline bool fleet_body_not_done(fleet_body *b, const fleet_state *state, const char *why);
/* A parameter of the command's action, or NULL. What is no text comes as JSON, such as 2.5. */
static inline const char *fleet_body_parameter(const fleet_body *b, const char *name);
/* A parameter of the fleet, or NULL. It stays valid until the next FLEET_CONFIGURE. What is no text comes as JSON. */
static inline const char *fleet_body_setting(const fleet_body *b, const char *name);
static inline const fleet_settings *fleet_body_settings(const fleet_body *b);
/* The text of the last FLEET_ERROR. */
static inline const char *fleet_body_error(const fleet_body *b);
/* Reads a number such as "-2.5e3" in any locale. Returns false, and leaves `value`, if `text` is NULL or anything else. */
static inline bool fleet_body_number(const char *text, double *value);

/* Seconds of a monotonic clock. Where the system has one that also runs while the machine sleeps, it is that one. */
static inline double fleet_body_now(void) {
    struct timespec now = {0, 0};
#ifdef CLOCK_BOOTTIME
    clock_gettime(CLOCK_BOOTTIME, &now);
#else
    clock_gettime(CLOCK_MONOTONIC, &now);
#endif
    return (double)now.tv_sec + (double)now.tv_nsec * 1e-9;
}

/* ---- All below is private. Checking JSON: each function returns the end of what it has read, or NULL if that is wrong. */
enum { FB_LINE = 256 * 1024, FB_STATE = 56 * 1024, FB_SENT = 256, FB_DEPTH = 128 };
/* This looks at the bits, since -ffast-math takes every number to be finite. */
static inline bool fb_finite(double value) {
    uint64_t bits;
    memcpy(&bits, &value, sizeof bits);
    return (bits >> 52 & 0x7ff) != 0x7ff;
}
static inline bool fb_digit(char c) { return c >= '0' && c <= '9'; }
static inline const char *fb_space(const char *p) {
    while (*p == ' ' || *p == '\t' || *p == '\r') p++;
    return p;
}
static inline const char *fb_digits(const char *p) {
    if (!fb_digit(*p)) return NULL;
    while (fb_digit(*p)) p++;
    return p;
}
static inline const char *fb_skip_number(const char *p) {
    if (*p == '-') p++;
    p = *p == '0' ? p + 1 : fb_digits(p);
    if (p && *p == '.') p = fb_digits(p + 1);
    if (p && (*p == 'e' || *p == 'E')) p = fb_digits(p + (p[1] == '+' || p[1] == '-' ? 2 : 1));
    return p;
}
static inline const char *fb_utf8(const char *p, uint32_t *code) {
    static const uint32_t least[] = {0, 0x80, 0x800, 0x10000};
    uint32_t c = (unsigned char)*p++;
    int more = c < 0x80 ? 0 : c < 0xc0 ? -1 : c < 0xe0 ? 1 : c < 0xf0 ? 2 : c < 0xf8 ? 3 : -1;
    if (more < 0) return NULL;
    if (more) c &= 0x3fu >> more;
    for (int i = 0; i < more; i++, p++) {
        if (((unsigned char)*p & 0xc0) != 0x80) return NULL;
        c = c << 6 | ((unsigned char)*p & 0x3fu);
    }
    *code = c;
    return c < least[more] || c > 0x10ffff || (c >= 0xd800 && c < 0xe000) ? NULL : p;
}
static inline const char *fb_hex(const char *p, uint32_t *code) {
    if (p[0] != '\\' || p[1] != 'u') return NULL;
    *code = 0;
    for (int i = 2; i < 6; i++) {
        int letter = p[i] | 0x20;
        if (!fb_digit(p[i]) && (letter < 'a' || letter > 'f')) return NULL;
        *code = *code << 4 | (uint32_t)(fb_digit(p[i]) ? p[i] - '0' : letter - 'a' + 10);
    }
    return p + 6;
}
/* One character of a string. */
static inline const char *fb_character(const char *p, uint32_t *code) {
    static const char escaped[] = "\"\\/bfnrt", meant[] = "\"\\/\b\f\n\r\t";
    uint32_t low = 0;
    if (*p != '\\') return (unsigned char)*p < 0x20 ? NULL : fb_utf8(p, code);
    const char *known = p[1] ? strchr(escaped, p[1]) : NULL;
    if (known) {
        *code = (uint32_t)meant[known - escaped];
        return p + 2;
    }
    if (!(p = fb_hex(p, code)) || *code < 0xd800 || *code >= 0xe000) return p;
    if (*code >= 0xdc00 || !(p = fb_hex(p, &low)) || low < 0xdc00 || low >= 0xe000) return NULL;
    *code = 0x10000 + ((*code - 0xd800) << 10) + (low - 0xdc00);
    return p;
}
static inline const char *fb_skip_string(const char *p) {
    uint32_t code = 0;
    if (*p++ != '"') return NULL;
    while (p && *p != '"') p = fb_character(p, &code);
    return p ? p + 1 : NULL;
}
static inline const char *fb_skip(const char *p, int depth) {
    if (*p == '"') return fb_skip_string(p);
    if (!strncmp(p, "true", 4) || !strncmp(p, "null", 4)) return p + 4;
    if (!strncmp(p, "false", 5)) return p + 5;
    if (*p != '{' && *p != '[') return fb_skip_number(p);
    if (depth == FB_DEPTH) return NULL;
    char end = *p == '{' ? '}' : ']';
    if (*(p = fb_space(p + 1)) == end) return p + 1;
    for (;; p = fb_space(p + 1)) {
        if (end == '}') {
            if (!(p = fb_skip_string(p)) || *(p = fb_space(p)) != ':') return NULL;
            p = fb_space(p + 1);
        }
        if (!(p = fb_skip(p, depth + 1))) return NULL;
        if (*(p = fb_space(p)) != ',') return *p == end ? p + 1 : NULL;
    }
}

/* ---- Reading JSON that has been checked. */
/* The first item of the object or list at `p`, or the item after the value that ends at `p`; NULL if there is none. */
static inline const char *fb_item(const char *p) {
    if (*(p = fb_space(p)) == '}' || *p == ']') return NULL;
    return *(p = fb_space(p + 1)) == '}' || *p == ']' ? NULL : p;
}
static inline const char *fb_value_of(const char *key) { return fb_space(fb_space(fb_skip_string(key)) + 1); }

/* Copies the characters of a string that fit into `room` bytes, or any other value as it is. Returns the end of the copy,
 * after its NUL. A NUL within a string becomes U+FFFD, so that no text passes for its own beginning. */
static inline char *fb_copy(char *to, size_t room, const char *p) {
    char *last = to + room - 1;
    bool is_string = *p == '"';
    for (const char *end = is_string ? ++p : fb_skip(p, 0); p < end && to < last;) *to++ = *p++;
    for (uint32_t c = 0; is_string && *p != '"';) {
        p = fb_character(p, &c);
        if (!c) c = 0xfffd;
        int more = c < 0x80 ? 0 : c < 0x800 ? 1 : c < 0x10000 ? 2 : 3;
        if (last - to <= more) break;
        *to++ = (char)(more ? (0xff80u >> more | c >> 6 * more) & 0xff : c);
        while (more--) *to++ = (char)(0x80 | (c >> 6 * more & 0x3f));
    }
    *to = 0;
    return to + 1;
}
static inline bool fb_is(const char *p, const char *word) {
    uint32_t c = 0;
    if (!p || *p++ != '"') return false;
    for (; *p != '"' && *word; word++) {
        p = fb_character(p, &c);
        if (c != (uint32_t)*word) return false;
    }
    return *p == '"' && !*word;
}
/* strtod expects the decimal mark of the locale, so it gets none: "-1.25" becomes "-125e-2". */
static inline bool fb_number(const char *p, double *value) {
    char plain[400];
    const char *end = p ? fb_skip_number(p) : NULL, *mark = NULL;
    size_t n = 0;
    if (!end || end - p > 360) return false;
    for (; p < end && *p != 'e' && *p != 'E'; p++) {
        if (*p == '.') mark = p;
        else plain[n++] = *p;
    }
    long power = p < end ? strtol(p + 1, NULL, 10) : 0;
    power = (power > 9999 ? 9999 : power < -9999 ? -9999 : power) - (mark ? (long)(p - mark - 1) : 0);
    snprintf(plain + n, sizeof plain - n, "e%ld", power);
    double number = strtod(plain, NULL);
    if (fb_finite(number)) *value = number;
    return fb_finite(number);
}
static inline bool fb_whole(const char *p, uint64_t *value) {
    uint64_t whole = 0;
    if (!p || !fb_digit(*p) || fb_digits(p) != fb_skip_number(p)) return false;
    for (; fb_digit(*p); p++) {
        if (whole > (UINT64_MAX - (uint64_t)(*p - '0')) / 10) return false;
        whole = whole * 10 + (uint64_t)(*p - '0');
    }
    *value = whole;
    return true;
}
static inline bool fb_numbers(const char *p, double *values, size_t most, size_t *count) {
    if (!p || *p != '[') return false;
    for (*count = 0, p = fb_item(p); p; p = fb_item(fb_skip(p, 0))) {
        if (*count == most || !fb_number(p, &values[(*count)++])) return false;
    }
    return true;
}

/* Texts from one line. They always fit, since each is shorter with its NUL than it was with its quote or comma.
 * The first `pairs` pairs of them are the names and values of parameters. */
typedef struct { size_t used, pairs; char bytes[FB_LINE + 1]; } fb_texts;
static inline const char *fb_keep(fb_texts *texts, const char *p) {
    if (!p) return "";
    char *kept = texts->bytes + texts->used;
    texts->used += (size_t)(fb_copy(kept, sizeof texts->bytes - texts->used, p) - kept);
    return kept;
}
static inline void fb_begin_with_pairs(fb_texts *texts, const char *object) {
    texts->used = texts->pairs = 0;
    for (const char *key = object ? fb_item(object) : NULL; key; key = fb_item(fb_skip(fb_value_of(key), 0))) {
        fb_keep(texts, key);
        fb_keep(texts, fb_value_of(key));
        texts->pairs++;
    }
}
static inline const char *fb_look_up(const fb_texts *texts, const char *name) {
    const char *key = texts->bytes;
    for (size_t i = 0; i < texts->pairs; i++) {
        const char *value = key + strlen(key) + 1;
        if (!strcmp(key, name)) return value;
        key = value + strlen(value) + 1;
    }
    return NULL;
}

/* ---- Writing JSON. The callers limit their texts so that even the longest state fits. */
typedef struct { size_t used; char bytes[FB_STATE]; } fb_line;
static inline void fb_put(fb_line *line, const char *raw) {
    while (*raw && line->used < sizeof line->bytes) line->bytes[line->used++] = *raw++;
}
/* Writes the whole characters among the first `most` bytes of `text`. What is not UTF-8 becomes U+FFFD. */
static inline void fb_put_text(fb_line *line, const char *before, const char *text, ptrdiff_t most) {
    fb_put(line, before);
    fb_put(line, "\"");
    for (const char *p = text, *next; *p; p = next) {
        char piece[16] = {0};
        uint32_t c = 0;
        const char *end = fb_utf8(p, &c);
        if ((next = end ? end : p + 1) - text > most) break;
        if (end && c >= 0x20 && c != '"' && c != '\\') memcpy(piece, p, (size_t)(end - p));
        else snprintf(piece, sizeof piece, "\\u%04x", end ? (unsigned)c : 0xfffdu);
        fb_put(line, piece);
    }
    fb_put(line, "\"");
}
static inline void fb_put_number(fb_line *line, const char *before, double value) {
    char local[48], plain[48] = {0};
    size_t n = 0;
    snprintf(local, sizeof local, "%.17g", value);
    for (const char *p = local; *p; p++) {
        /* The decimal mark of a locale can have several bytes. */
        if (strchr("0123456789e+-", *p)) plain[n++] = *p;
        else if (n && plain[n - 1] != '.') plain[n++] = '.';
    }
    fb_put(line, before);
    fb_put(line, plain);
}
static inline void fb_put_whole(fb_line *line, const char *before, uint64_t value) {
    char text[48];
    snprintf(text, sizeof text, "%s%llu", before, (unsigned long long)value);
    fb_put(line, text);
}

/* ---- The connection. */
struct fleet_body {
    struct sockaddr_un address;
    int flags, fd, connect_error;
    bool welcomed, broken; /* of a broken connection, only the errors that wait in it count */
    double retry;          /* when to connect again */
    fleet_settings settings;
    fleet_size size;
    fleet_command command;
    bool busy, halted, told_to_stop, winds_down, orphan; /* the connection of an orphan is gone, so it gets no answer */
    uint64_t seq, seq_at_hello;
    double sent[FB_SENT]; /* when the last state lines were sent, by seq */
    bool has_load, skipping; /* whether the last state had a load; whether this line is too long */
    double load, until;      /* that load; when the command expires */
    fleet_point pose, start; /* of the last state; of the last one before the drive */
    bool has_pose, has_start, grows; /* whether those are known; whether the drive takes more points */
    size_t point_count;
    fleet_point points[FLEET_POINTS_MAX];
    double leeways[FLEET_POINTS_MAX];
    size_t in_begin, in_scanned, in_end, out_end;
    fb_line state, line; /* the last state without its seq; the line that is being written */
    fb_texts of_command, of_fleet;
    char error[1024], in[FB_LINE + 1], out[3 * FB_STATE];
};
static inline fleet_event fb_error(fleet_body *b, const char *what, const char *detail) {
    snprintf(b->error, sizeof b->error, "%s%s", what, detail);
    return FLEET_ERROR;
}
static inline void fb_break(fleet_body *b) { b->broken = b->orphan = true; }
static inline void fb_disconnect(fleet_body *b) {
    close(b->fd);
    b->retry = fleet_body_now() + (b->welcomed ? 0.1 : 0.5);
    b->fd = -1, b->orphan = true;
    b->welcomed = b->broken = b->skipping = false;
    b->in_begin = b->in_scanned = b->in_end = b->out_end = 0;
}
static inline void fb_flush(fleet_body *b) {
    if (b->fd < 0 || b->broken || !b->out_end) return;
    ssize_t n = send(b->fd, b->out, b->out_end, MSG_NOSIGNAL);
    if (n >= 0) memmove(b->out, b->out + n, b->out_end -= (size_t)n);
    else if (errno != EAGAIN && errno != EINTR && errno != ENOBUFS) fb_break(b);
}
static inline void fb_queue(fleet_body *b, const fb_line *line) {
    if (line->used > sizeof b->out - b->out_end) fb_break(b);
    if (b->broken) return;
    memcpy(b->out + b->out_end, line->bytes, line->used);
    b->out_end += line->used;
}
static inline fb_line *fb_new_line(fleet_body *b) { return b->line.used = 0, &b->line; }
/* Returns 0, or the number of the error. */
static inline int fb_connect(fleet_body *b) {
    b->retry = fleet_body_now() + 0.1;
    int fd = socket(AF_UNIX, SOCK_STREAM, 0);
    if (fd < 0 || fcntl(fd, F_SETFD, FD_CLOEXEC) || fcntl(fd, F_SETFL, O_NONBLOCK) ||
        connect(fd, (const struct sockaddr *)&b->address, sizeof b->address)) {
        int error = errno;
        if (fd >= 0) close(fd);
        return error;
    }
    b->fd = fd, b->seq_at_hello = b->seq;
    fb_put(fb_new_line(b), "{\"hello\":1,\"stops_itself\":");
    fb_put(&b->line, b->flags & FLEET_STOPS_ITSELF ? "true" : "false");
    if (b->flags & FLEET_RIDES_LIFTS) fb_put(&b->line, ",\"rides_lifts\":true");
    if (b->size.radius > 0) fb_put_number(&b->line, ",\"radius\":", b->size.radius);
    if (b->size.pose_error > 0) fb_put_number(&b->line, ",\"pose_error\":", b->size.pose_error);
    if (b->size.has_leeway) fb_put_number(&b->line, ",\"leeway\":", b->size.leeway);
    if (b->size.braking > 0) fb_put_number(&b->line, ",\"braking\":", b->size.braking);
    fb_put(&b->line, b->flags & FLEET_EXTENDS ? ",\"extends\":true}\n" : "}\n");
    fb_queue(b, &b->line);
    return 0;
}
static inline void fb_note_state(fleet_body *b, const fleet_state *s) {
    fb_line *line = &b->state;
    line->used = 0;
    bool has_pose = s->has_pose && fb_finite(s->x) && fb_finite(s->y) && fb_finite(s->heading), any = false;
    if ((b->has_pose = has_pose)) {
        b->pose.x = s->x, b->pose.y = s->y;
        fb_put_number(line, ",\"pose\":[", s->x);
        fb_put_number(line, ",", s->y);
        fb_put_number(line, ",", s->heading);
    }
    fb_put(line, has_pose ? "]" : ",\"pose\":null");
    /* A gauge may be a little beyond its range, and `robot` would drop the whole line. */
    double level = s->battery > 1 && s->battery <= 1.05 ? 1 : s->battery < 0 && s->battery >= -0.05 ? 0 : s->battery;
    if (s->has_battery && fb_finite(level)) fb_put_number(line, ",\"battery\":", level);
    b->has_load = s->has_load && fb_finite(s->load);
    if (b->has_load) fb_put_number(line, ",\"load\":", b->load = s->load);
    if (b->size.radius > 0) fb_put_number(line, ",\"radius\":", b->size.radius);
    if (s->unavailable) fb_put_text(line, ",\"unavailable\":", s->unavailable, 512);
    for (const fleet_health *h = s->health; h < s->health + FLEET_HEALTH_MAX; h++) {
        if (!h->name) continue;
        fb_put_text(line, any ? ",{\"name\":" : ",\"health\":[{\"name\":", h->name, 128);
        fb_put_text(line, ",\"level\":", h->level == FLEET_LEVEL_OK ? "ok" : h->level == FLEET_LEVEL_WARN ? "warn" : "error", 8);
        fb_put_text(line, ",\"message\":", h->message ? h->message : "", 200);
        fb_put(line, "}");
        any = true;
    }
    fb_put(line, any ? "]}\n" : "}\n");
}
static inline void fb_queue_state(fleet_body *b) {
    b->sent[++b->seq % FB_SENT] = fleet_body_now();
    fb_put_whole(fb_new_line(b), "{\"seq\":", b->seq);
    if (b->busy && b->winds_down) fb_put(&b->line, ",\"winding_down\":true");
    fb_queue(b, &b->line);
    fb_queue(b, &b->state);
}
static inline void fb_answer(fleet_body *b, uint64_t id, const char *is, const char *field, const char *text) {
    fb_queue_state(b);
    fb_put_whole(fb_new_line(b), "{\"id\":", id);
    fb_put_text(&b->line, ",\"is\":", is, 8);
    /* This is more than a result may have, so the fleet never takes a part of one for the whole. */
    if (text) fb_put_text(&b->line, field, text, 520);
    if (b->has_load) fb_put_number(&b->line, ",\"load\":", b->load);
    fb_put(&b->line, "}\n");
    fb_queue(b, &b->line);
    fb_flush(b);
}
static inline bool fb_end(fleet_body *b, const fleet_state *state, const char *is, const char *field, const char *text) {
    if (!b->busy) return false;
    b->busy = false;
    fb_note_state(b, state);
    if (!b->orphan) fb_answer(b, b->command.id, is, field, text);
    return true;
}

/* ---- The lines of `robot`. `f` has the values of their top-level fields, or NULL for those that are missing or null. */
enum {
    FB_DO, FB_ID, FB_SEQ, FB_FOR, FB_X, FB_Y, FB_HEADING, FB_SITE, FB_NAME, FB_STOP, FB_EPOCH, FB_SERVICE, FB_LOAD, FB_TASK, FB_ACTION,
    FB_PARAMETERS, FB_RESOURCE, FB_SLOT, FB_TO, FB_WELCOME, FB_ROBOT, FB_STOPPING, FB_SPEED, FB_AT, FB_SPEED_LIMIT, FB_ERROR, FB_FIELD,
    FB_LEEWAY, FB_FIELDS
};
/* Returns false if a field comes twice. */
static inline bool fb_fields(const char *object, const char **f) {
    static const char *const names[FB_FIELDS] = {
        "do", "id", "seq", "for", "x", "y", "heading", "site", "name", "stop", "epoch", "service", "load", "task", "action",
        "parameters", "resource", "slot", "to", "welcome", "robot", "stopping", "speed", "at", "speed_limit", "error", "field", "leeway"};
    for (const char *key = fb_item(object); key; key = fb_item(fb_skip(fb_value_of(key), 0))) {
        for (int i = 0; i < FB_FIELDS; i++) {
            if (!fb_is(key, names[i])) continue;
            if (f[i]) return false;
            f[i] = fb_value_of(key);
        }
    }
    for (int i = 0; i < FB_FIELDS; i++) f[i] = f[i] && *f[i] != 'n' ? f[i] : NULL;
    return true;
}
/* The time until which a line lets the body act. It is 0 if the body does not know the line's seq. */
static inline bool fb_until(const fleet_body *b, const char **f, double *until) {
    uint64_t seq = 0;
    double seconds = 0;
    if (!fb_whole(f[FB_SEQ], &seq) || !fb_number(f[FB_FOR], &seconds)) return false;
    *until = seq > b->seq_at_hello && seq <= b->seq && b->seq - seq < FB_SENT ? b->sent[seq % FB_SENT] + seconds : 0;
    return true;
}
/* Adds a point to the drive. Returns the name of a field that is missing or wrong, or NULL. */
static inline const char *fb_read_point(fleet_body *b, const char **f) {
    fleet_point p = {0, 0, 0, false, ""};
    const char *site = f[FB_SITE];
    if (!fb_number(f[FB_X], &p.x)) return "x";
    if (!fb_number(f[FB_Y], &p.y)) return "y";
    if (f[FB_HEADING] && !(p.has_heading = fb_number(f[FB_HEADING], &p.heading))) return "heading";
    double *leeway = &b->leeways[b->point_count];
    *leeway = 0;
    if (f[FB_LEEWAY] && (!fb_number(f[FB_LEEWAY], leeway) || *leeway < 0)) return "leeway";
    /* The sites of all points share the room of one line. */
    if (site && (*site != '"' || (size_t)(fb_skip_string(site) - site) > sizeof b->of_command.bytes - b->of_command.used)) return "site";
    p.site = fb_keep(&b->of_command, site);
    b->points[b->point_count++] = p;
    return NULL;
}
/* Fills in the command. Returns the name of a field that is missing or wrong, or NULL. */
static inline const char *fb_read_command(fleet_body *b, const char **f) {
    fleet_command *c = &b->command;
    fb_texts *texts = &b->of_command;
    c->site = c->name = c->action = c->task = c->resource = "";
    fb_begin_with_pairs(texts, NULL);
    b->point_count = 0, b->grows = c->kind == FLEET_DRIVE;
    if (c->kind == FLEET_DRIVE) {
        const char *wrong = fb_read_point(b, f);
        if (wrong) return wrong;
        const fleet_point *p = b->points;
        c->x = p->x, c->y = p->y, c->heading = p->heading, c->has_heading = p->has_heading, c->site = p->site;
        b->start = b->pose, b->has_start = b->has_pose;
    } else if (c->kind == FLEET_WORK) {
        if (!f[FB_NAME] || *f[FB_NAME] != '"') return "name";
        if (!fb_whole(f[FB_STOP], &c->stop)) return "stop";
        if (!fb_whole(f[FB_EPOCH], &c->epoch)) return "epoch";
        if (!fb_number(f[FB_SERVICE], &c->service) || c->service < 0) return "service";
        if (f[FB_LOAD] && !fb_numbers(f[FB_LOAD], c->load, FLEET_LOAD_MAX, &c->load_count)) return "load";
        if (f[FB_ACTION] && *f[FB_ACTION] != '"') return "action";
        if (f[FB_PARAMETERS] && *f[FB_PARAMETERS] != '{') return "parameters";
        if (f[FB_TASK] && *f[FB_TASK] != '{') return "task";
        fb_begin_with_pairs(texts, f[FB_PARAMETERS]);
        c->name = fb_keep(texts, f[FB_NAME]);
        c->action = fb_keep(texts, f[FB_ACTION]);
        c->task = fb_keep(texts, f[FB_TASK]);
    } else if (c->kind == FLEET_ENTER) {
        if (!f[FB_RESOURCE] || *f[FB_RESOURCE] != '"') return "resource";
        if (!fb_whole(f[FB_SLOT], &c->slot)) return "slot";
        if (!fb_whole(f[FB_EPOCH], &c->epoch)) return "epoch";
        c->resource = fb_keep(texts, f[FB_RESOURCE]);
    }
    return c->kind == FLEET_CHARGE && !fb_number(f[FB_TO], &c->to) ? "to" : NULL;
}
static inline fleet_event fb_on_command(fleet_body *b, const char **f) {
    static const char *const kinds[] = {"drive", "work", "enter", "dock", "charge", "undock"};
    int kind = 0;
    uint64_t id = 0;
    while (kind <= FLEET_UNDOCK && !fb_is(f[FB_DO], kinds[kind])) kind++;
    if (kind > FLEET_UNDOCK && !f[FB_FOR]) return FLEET_NOTHING;
    if (!fb_whole(f[FB_ID], &id)) return fb_error(b, "`robot` sent a command with a missing or wrong ", "id");
    if (b->busy) {
        /* Any answer would say that the body stands still. */
        fb_break(b);
        return fb_error(b, "`robot` sent a command before the answer to the last one", "; the body stops and connects again");
    }
    if (kind > FLEET_UNDOCK) {
        char name[64];
        fb_copy(name, sizeof name, f[FB_DO]);
        fb_error(b, "the body does not know the command ", name);
    } else {
        memset(&b->command, 0, sizeof b->command);
        b->command.kind = (fleet_kind)kind, b->command.id = id;
        const char *wrong = fb_until(b, f, &b->until) ? fb_read_command(b, f) : "seq or for";
        if (!wrong) {
            b->halted = b->told_to_stop = b->winds_down = b->orphan = false;
            if ((b->busy = fleet_body_now() < b->until)) return FLEET_COMMAND;
            fb_answer(b, id, "expired", NULL, NULL);
            return FLEET_NOTHING;
        }
        fb_error(b, "`robot` sent a command with a missing or wrong ", wrong);
    }
    fb_answer(b, id, "failed", ",\"why\":", b->error);
    return FLEET_ERROR;
}
/* Drops a line that may have had a point. The drive takes no more: the body would cut a corner to reach them. */
static inline fleet_event fb_drop(fleet_body *b, const char *what, const char *detail) {
    b->grows = false;
    return fb_error(b, what, detail);
}
static inline fleet_event fb_on_extend(fleet_body *b, const char **f) {
    uint64_t id = 0;
    if (!fb_whole(f[FB_ID], &id)) return fb_drop(b, "`robot` sent an extend with a missing or wrong ", "id");
    if (id != b->command.id || !b->grows || fleet_body_time_left(b) <= 0) return FLEET_NOTHING;
    if (b->point_count == FLEET_POINTS_MAX) return fb_drop(b, "`robot` sent a drive of more than 1024 points", "");
    const char *wrong = fb_read_point(b, f);
    return wrong ? fb_drop(b, "`robot` sent an extend with a missing or wrong ", wrong) : FLEET_NOTHING;
}
static inline fleet_event fb_on_welcome(fleet_body *b, const char **f) {
    fleet_settings *s = &b->settings;
    uint64_t version = 0;
    double at[3] = {0, 0, 0};
    size_t count = 0;
    if (!fb_whole(f[FB_WELCOME], &version) || version != 1 || !fb_number(f[FB_STOPPING], &s->stopping) ||
        (f[FB_SPEED] && !fb_number(f[FB_SPEED], &s->speed)) || (f[FB_AT] && !fb_numbers(f[FB_AT], at, 3, &count))) {
        fb_break(b);
        return fb_error(b, "the welcome is not one of version 1", "; use the fleet_body.h that came with this `robot`");
    }
    fb_copy(s->robot, sizeof s->robot, f[FB_ROBOT] ? f[FB_ROBOT] : "\"\"");
    s->x = at[0], s->y = at[1], s->heading = at[2];
    b->welcomed = true;
    return FLEET_WELCOME;
}
static inline fleet_event fb_on_line(fleet_body *b, const char *line, const char *end) {
    const char *f[FB_FIELDS] = {NULL}, *after = *(line = fb_space(line)) == '{' ? fb_skip(line, 0) : NULL;
    if (!after || fb_space(after) != end) return fb_drop(b, "`robot` sent a line that is no JSON object", "");
    if (!fb_fields(line, f)) return fb_drop(b, "`robot` sent a line that has a field twice", "");
    if (f[FB_ERROR] && !f[FB_DO]) {
        char error[768], field[128] = "";
        fb_copy(error, sizeof error, f[FB_ERROR]);
        if (f[FB_FIELD]) fb_copy(field, sizeof field, f[FB_FIELD]);
        if (!strncmp(error, field, strlen(field))) *field = 0;
        snprintf(b->error, sizeof b->error, "`robot` refused a line: %s%s%s", field, *field ? ": " : "", error);
        return FLEET_ERROR;
    }
    if (b->broken) return FLEET_NOTHING;
    if (!f[FB_DO]) return f[FB_WELCOME] ? fb_on_welcome(b, f) : FLEET_NOTHING;
    if (fb_is(f[FB_DO], "configure")) {
        if ((f[FB_PARAMETERS] && *f[FB_PARAMETERS] != '{') ||
            (f[FB_SPEED_LIMIT] && !fb_number(f[FB_SPEED_LIMIT], &b->settings.speed_limit))) {
            return fb_error(b, "`robot` sent a configure with a wrong ", "speed_limit or parameters");
        }
        b->settings.has_speed_limit = f[FB_SPEED_LIMIT] != NULL;
        fb_begin_with_pairs(&b->of_fleet, f[FB_PARAMETERS]);
        return FLEET_CONFIGURE;
    }
    if (b->flags & FLEET_EXTENDS && fb_is(f[FB_DO], "extend")) return fb_on_extend(b, f);
    bool halt = fb_is(f[FB_DO], "halt");
    if (!halt && !fb_is(f[FB_DO], "continue")) return fb_on_command(b, f);
    uint64_t id = 0;
    double until = 0;
    bool whole = fb_whole(f[FB_ID], &id) && (halt || fb_until(b, f, &until));
    if (!whole) return fb_error(b, "`robot` sent a halt or continue with a missing or wrong ", "id, seq or for");
    /* A command that has ended, for whatever reason, stays ended for that reason. */
    if (id == b->command.id && fleet_body_time_left(b) > 0) {
        b->halted = halt;
        if (until > b->until) b->until = until;
    }
    return FLEET_NOTHING;
}
/* Handles the next whole line that has been read. Returns false if there is none. */
static inline bool fb_take_line(fleet_body *b, fleet_event *event) {
    char *line = b->in + b->in_begin, *end = (char *)memchr(b->in + b->in_scanned, '\n', b->in_end - b->in_scanned);
    if (!end) {
        memmove(b->in, line, b->in_end -= b->in_begin);
        if (b->in_end == sizeof b->in) b->skipping = true, b->in_end = 0;
        b->in_begin = 0, b->in_scanned = b->in_end;
        return false;
    }
    *end = 0;
    b->in_begin = b->in_scanned = (size_t)(end + 1 - b->in);
    *event = b->skipping ? fb_drop(b, "`robot` sent a line of more than 256 KiB", "") : fb_on_line(b, line, end);
    b->skipping = false;
    return true;
}

/* ---- Straight lines. Lengths are squared, so that the header needs no libm. */
/* The metres by which a point may lie beside a line, and the same for the pose at which a drive begins, which is measured. */
#define FB_STRAIGHT 0.001
#define FB_BESIDE 0.02
/* How far `p` is along the line from `from` through `to`, times the distance of these two. */
static inline double fb_along(const fleet_point *from, const fleet_point *to, const fleet_point *p) {
    return (to->x - from->x) * (p->x - from->x) + (to->y - from->y) * (p->y - from->y);
}
static inline bool fb_near(const fleet_point *a, const fleet_point *b, double metres) { return fb_along(a, b, b) <= metres * metres; }
static inline bool fb_on(const fleet_point *from, const fleet_point *to, const fleet_point *p, double metres) {
    double cross = (to->x - from->x) * (p->y - from->y) - (to->y - from->y) * (p->x - from->x);
    return cross * cross / fb_along(from, to, to) <= metres * metres;
}

/* ---- The public functions. */
static inline fleet_event fleet_body_next(fleet_body *b, double timeout) {
    const double end = fleet_body_now() + (fb_finite(timeout) && timeout > 0 ? timeout : 0);
    for (bool waited = false;;) {
        fleet_event event = FLEET_NOTHING;
        if (b->busy && !b->told_to_stop && fleet_body_time_left(b) <= 0) return b->told_to_stop = true, FLEET_STOP;
        if (fb_take_line(b, &event)) {
            if (event != FLEET_NOTHING) return event;
            continue;
        }
        /* hello promises that the body stands still, so it waits for the end of the last command. */
        if (b->fd < 0 && !b->busy && fleet_body_now() >= b->retry) {
            int before = b->connect_error;
            if ((b->connect_error = fb_connect(b)) && b->connect_error != before) {
                snprintf(b->error, sizeof b->error, "cannot connect to %s: %s; the body tries until `robot` listens there",
                         b->address.sun_path, strerror(b->connect_error));
                return FLEET_ERROR;
            }
        }
        fb_flush(b);
        if (b->busy && !b->told_to_stop && b->orphan) continue;
        double now = fleet_body_now(), wake = b->broken ? now : end;
        if (waited && now >= end) return FLEET_NOTHING;
        if (b->busy && !b->told_to_stop && b->until < wake) wake = b->until;
        if (b->fd < 0 && !b->busy && b->retry < wake) wake = b->retry;
        struct pollfd wait = {b->fd, (short)(b->out_end ? POLLIN | POLLOUT : POLLIN), 0};
        if (poll(&wait, 1, wake <= now ? 0 : wake - now > 60 ? 60000 : (int)((wake - now) * 1000 + 0.999)) < 0) return FLEET_NOTHING;
        waited = true;
        if (b->fd < 0) continue;
        /* After this, a peer that goes on writing cannot keep a broken connection open. */
        if (b->broken) shutdown(b->fd, SHUT_RDWR);
        ssize_t n = recv(b->fd, b->in + b->in_end, sizeof b->in - b->in_end, 0);
        if (n > 0) b->in_end += (size_t)n;
        else if (n == 0 || b->broken || (errno != EAGAIN && errno != EINTR)) fb_disconnect(b);
    }
}
static inline fleet_body *fleet_body_open(const char *path, int flags) {
    int stops = flags & ~(FLEET_RIDES_LIFTS | FLEET_EXTENDS);
    if (!path) path = getenv("FLEET_BODY_SOCKET");
    if (stops != FLEET_STOPS_ITSELF && stops != FLEET_GOES_ON) return errno = EINVAL, (fleet_body *)NULL;
    if (!path || !*path) return errno = EDESTADDRREQ, (fleet_body *)NULL;
    if (strlen(path) >= sizeof((fleet_body *)NULL)->address.sun_path) return errno = ENAMETOOLONG, (fleet_body *)NULL;
    fleet_body *b = (fleet_body *)calloc(1, sizeof *b);
    if (!b) return NULL;
    b->address.sun_family = AF_UNIX;
    memcpy(b->address.sun_path, path, strlen(path));
    b->flags = flags, b->fd = -1;
    fb_put(&b->state, ",\"pose\":null}\n");
    return b;
}
static inline void fleet_body_close(fleet_body *b) {
    if (b && b->fd >= 0) fb_flush(b), close(b->fd);
    free(b);
}
static inline void fleet_body_state(fleet_body *b, const fleet_state *state) {
    fb_note_state(b, state);
    fb_flush(b);
    bool due = b->seq == b->seq_at_hello || fleet_body_now() - b->sent[b->seq % FB_SENT] >= 0.05;
    /* Behind a line that still waits, this one would be old when it arrives. */
    if (b->welcomed && due && !b->out_end) fb_queue_state(b);
    fb_flush(b);
}
static inline bool fb_zero_or_within(double value, double least, double most) {
    return fb_finite(value) && value >= 0 && value <= most && (value <= 0 || value >= least);
}
static inline bool fleet_body_size(fleet_body *b, const fleet_size *size) {
    bool valid = fb_zero_or_within(size->radius, 0.01, 50) && fb_zero_or_within(size->pose_error, 0, 5) &&
                 fb_zero_or_within(size->leeway, 0, 5) && fb_zero_or_within(size->braking, 0.05, 50);
    if (valid) b->size = *size;
    return valid;
}
static inline double fleet_body_leeway(const fleet_body *b, size_t index) { return index < fleet_body_points(b) ? b->leeways[index] : 0; }
static inline double fleet_body_time_left(const fleet_body *b) {
    double left = b->until - fleet_body_now();
    return b->busy && !b->halted && !b->orphan && left > 0 ? left : 0;
}
static inline void fleet_body_winds_down(fleet_body *b) { b->winds_down = true; }
static inline bool fleet_body_done(fleet_body *b, const fleet_state *state, const char *result) {
    return fb_end(b, state, "done", ",\"result\":", result);
}
static inline bool fleet_body_failed(fleet_body *b, const fleet_state *state, const char *why) {
    return fb_end(b, state, "failed", ",\"why\":", why ? why : "the body gave no reason");
}
static inline bool fleet_body_stopped(fleet_body *b, const fleet_state *state) {
    if (fleet_body_time_left(b) > 0) return fleet_body_failed(b, state, "the body stopped by itself");
    return fb_end(b, state, b->halted ? "stopped" : "expired", NULL, NULL);
}
static inline bool fleet_body_blocked(fleet_body *b, const fleet_state *state, const char *why) {
    const char *field = b->command.kind == FLEET_DRIVE ? ",\"blocked\":true,\"why\":" : ",\"why\":";
    return fb_end(b, state, "failed", field, why && *why ? why : "something is in the way");
}
static inline bool fleet_body_not_done(fleet_body *b, const fleet_state *state, const char *why) {
    return fb_end(b, state, "failed", ",\"not_done\":true,\"why\":", why ? why : "the body gave no reason");
}
static inline size_t fleet_body_points(const fleet_body *b) { return b->busy ? b->point_count : 0; }
static inline const fleet_point *fleet_body_point(const fleet_body *b, size_t index) {
    return index < fleet_body_points(b) ? &b->points[index] : NULL;
}
static inline size_t fleet_body_corner(const fleet_body *b, size_t passed) {
    size_t count = fleet_body_points(b), end = passed ? passed - 1 : 0;
    if (passed >= count) return count;
    const fleet_point *p = b->points, *from = &p[end], *start = &b->start;
    while (end + 1 < count && fb_near(from, &p[end + 1], FB_STRAIGHT)) end++;
    if (end + 1 == count) return end;
    const fleet_point *to = &p[end + 1];
    /* The first point is a corner, unless the body comes to it along the line that follows. */
    bool in_line = fb_along(from, to, start) > 0 ? fb_near(from, start, FB_BESIDE) : fb_on(from, to, start, FB_BESIDE);
    if (!passed && !(b->has_start && in_line)) return end;
    /* Each is held against the same line, so that many small bends add up to no short cut. */
    for (end++; end + 1 < count; end++) {
        if (!fb_on(from, to, &p[end + 1], FB_STRAIGHT) || fb_along(from, to, &p[end + 1]) < fb_along(from, to, &p[end])) break;
    }
    return end;
}
static inline int fleet_body_fd(const fleet_body *b) { return b->fd; }
static inline const fleet_command *fleet_body_command(const fleet_body *b) { return b->busy ? &b->command : NULL; }
static inline const fleet_settings *fleet_body_settings(const fleet_body *b) { return &b->settings; }
static inline const char *fleet_body_error(const fleet_body *b) { return b->error; }
static inline const char *fleet_body_setting(const fleet_body *b, const char *name) { return fb_look_up(&b->of_fleet, name); }
static inline const char *fleet_body_parameter(const fleet_body *b, const char *name) {
    return b->busy ? fb_look_up(&b->of_command, name) : NULL;
}
static inline bool fleet_body_number(const char *text, double *value) {
    const char *end = text ? fb_skip_number(text) : NULL;
    return end && !*end && fb_number(text, value);
}

#endif
