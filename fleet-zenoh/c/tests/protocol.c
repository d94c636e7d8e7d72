/* The header keeps each rule of the protocol, and survives any line. Its argument is a locale to run in. */
#include "mock.h"

#include <locale.h>
#include <signal.h>
#include <sys/time.h>

static fleet_body *body;
static fleet_state state;
static unsigned seq; /* of the last state line */

#define NEXT(event) CHECK(fleet_body_next(body, 0) == (event))
#define HEAR(line) SAME(hear_within(0), quoted(line))
#define COMMAND fleet_body_command(body)
#define ERROR_WITH(text) (NEXT(FLEET_ERROR), CHECK(strstr(fleet_body_error(body), text) != NULL))

/* The next line is a state line with a higher seq. Returns the rest of it. */
static const char *hear_state(void) {
    unsigned before = seq;
    int length = 0;
    CHECK(sscanf(hear_within(0), "{\"seq\":%u,%n", &seq, &length) == 1 && length > 0 && seq > before);
    return heard + length;
}
#define ANSWER(line) (hear_state(), HEAR(line), HEAR(""))

static const char *report(void) {
    clock_now += 0.125;
    fleet_body_state(body, &state);
    return hear_state();
}
static void greet(void) {
    clock_now += 1;
    NEXT(FLEET_NOTHING);
    CHECK(accepted(0));
    HEAR("{'hello':1,'stops_itself':true}");
    say("{'welcome':1,'robot':'g1-7','stopping':0.5,'speed':1.25,'at':[2.0,7.5,-0.5]}");
    NEXT(FLEET_WELCOME);
    report();
}
static void drive(int id) {
    say("{'do':'drive','id':%d,'seq':%u,'for':1.0,'x':4.5,'y':-7e-1}", id, seq);
    NEXT(FLEET_COMMAND);
}
static void work(const char *more) {
    say("{'do':'work','id':1,'seq':%u,'for':1,'name':'a','stop':0,'epoch':1,'service':0,%s}", seq, more);
}
/* Sends any number of bytes, and returns the last event that they caused. */
static fleet_event pour(const char *bytes, size_t length) {
    fleet_event last = FLEET_NOTHING, event;
    while (length || readable(fleet_body_fd(body), 0)) {
        ssize_t n = length ? send(peer, bytes, length, MSG_NOSIGNAL) : 0;
        CHECK(n >= 0 || errno == EAGAIN);
        if (n > 0) bytes += n, length -= (size_t)n;
        while ((event = fleet_body_next(body, 0)) != FLEET_NOTHING) last = event;
    }
    return last;
}

/* Replaces the body with one whose drives grow, and which stands at (1, 2). */
static void extending(void) {
    fleet_body_close(body);
    body = fleet_body_open(address.sun_path, FLEET_STOPS_ITSELF | FLEET_EXTENDS);
    NEXT(FLEET_NOTHING);
    CHECK(accepted(0));
    HEAR("{'hello':1,'stops_itself':true,'extends':true}");
    say("{'welcome':1,'stopping':0.5}");
    NEXT(FLEET_WELCOME);
    seq = 0, state.has_pose = true, state.x = 1, state.y = 2;
    report();
}
static void extend(int id, double x, double y) {
    say("{'do':'extend','id':%d,'x':%lde-4,'y':%lde-4}", id, lround(x * 1e4), lround(y * 1e4));
}
static void finish(int id) {
    char answer[64];
    snprintf(answer, sizeof answer, "{'id':%d,'is':'done'}", id);
    CHECK(fleet_body_done(body, &state, NULL));
    ANSWER(answer);
}
/* The indices of the corners of a drive, as digits. */
static const char *corners(const double *xy, size_t count) {
    static char digits[16];
    size_t n = 0;
    say("{'do':'drive','id':1,'seq':%u,'for':1,'x':%lde-4,'y':%lde-4}", seq, lround(xy[0] * 1e4), lround(xy[1] * 1e4));
    NEXT(FLEET_COMMAND);
    for (size_t i = 2; i < count; i += 2) extend(1, xy[i], xy[i + 1]);
    NEXT(FLEET_NOTHING);
    for (size_t i = 0; (i = fleet_body_corner(body, i)) < fleet_body_points(body); i++) digits[n++] = (char)('0' + i);
    digits[n] = 0;
    finish(1);
    return digits;
}
#define CORNERS(digits, ...) SAME(corners((double[]){__VA_ARGS__}, sizeof((double[]){__VA_ARGS__}) / sizeof(double)), digits)

static void a_drive_grows_only_with_the_flag(void) {
    CORNERS("0", 2, 2, 3, 3);
    extending();
    drive(1);
    say("{'do':'extend','id':1,'x':3,'y':4,'heading':0.5,'site':'dock'}");
    NEXT(FLEET_NOTHING);
    const fleet_point *first = fleet_body_point(body, 0), *last = fleet_body_point(body, 1);
    CHECK(fleet_body_points(body) == 2 && !fleet_body_point(body, 2) && COMMAND->x == 4.5 && !*COMMAND->site);
    CHECK(first->x == 4.5 && !first->has_heading && !*first->site);
    CHECK(last->x == 3 && last->y == 4 && last->has_heading && last->heading == 0.5 && !strcmp(last->site, "dock"));
    finish(1);
    CHECK(!fleet_body_points(body) && !fleet_body_point(body, 0) && !fleet_body_corner(body, 5));
}
static void a_body_states_its_size_and_gets_leeway(void) {
    fleet_size size = {.radius = 0.5, .pose_error = 0.125, .braking = 2, .has_leeway = true};
    fleet_body_close(body);
    body = fleet_body_open(address.sun_path, FLEET_STOPS_ITSELF | FLEET_EXTENDS);
    CHECK(fleet_body_size(body, &size));
    CHECK(!fleet_body_size(body, &(fleet_size){.radius = -1}) && !fleet_body_size(body, &(fleet_size){.braking = NAN}));
    NEXT(FLEET_NOTHING);
    CHECK(accepted(0));
    HEAR("{'hello':1,'stops_itself':true,'radius':0.5,'pose_error':0.125,'leeway':0,'braking':2,'extends':true}");
    say("{'welcome':1,'stopping':0.5}");
    NEXT(FLEET_WELCOME);
    size.radius = 0.75;
    CHECK(fleet_body_size(body, &size));
    fleet_body_state(body, &state);
    HEAR("{'seq':1,'pose':null,'radius':0.75}");
    say("{'do':'drive','id':1,'seq':1,'for':1,'x':1,'y':1,'leeway':0.25}");
    NEXT(FLEET_COMMAND);
    say("{'do':'extend','id':1,'x':2,'y':1,'leeway':1}");
    extend(1, 3, 1);
    NEXT(FLEET_NOTHING);
    CHECK(fleet_body_leeway(body, 0) == 0.25 && fleet_body_leeway(body, 1) == 1);
    CHECK(fleet_body_points(body) == 3 && fleet_body_leeway(body, 2) == 0 && fleet_body_leeway(body, 5000) == 0);
}
static void only_straight_lines_are_merged(void) {
    extending();
    CORNERS("357", 2, 2, 3, 2, 3, 2, 4, 2, 4, 3, 4, 4, 5, 5, 6, 6);
    CORNERS("13", 2, 2, 4, 2, 3, 2, 1, 2);
    CORNERS("1", 2, 2.01, 3, 2.01);
    CORNERS("01", 2, 2.05, 3, 2.05);
    CORNERS("01", 3, 2, 2, 2);
    CORNERS("3", 1, 2, 1, 2, 1, 3, 1, 4);
    CORNERS("23", 2, 2, 3, 2, 4, 2.0008, 5, 2.0024);
    state.has_pose = false;
    report();
    CORNERS("02", 2, 2, 3, 2, 4, 2);
}
static void an_extend_counts_only_for_the_drive_that_goes_on(void) {
    extending();
    drive(1);
    finish(1);
    extend(1, 9, 9);
    drive(2);
    extend(1, 9, 9), extend(2, 3, 3);
    say("{'do':'halt','id':2}");
    extend(2, 9, 9);
    NEXT(FLEET_STOP);
    NEXT(FLEET_NOTHING);
    CHECK(fleet_body_points(body) == 2 && fleet_body_point(body, 1)->x == 3);
    finish(2);
    work("'load':[]");
    NEXT(FLEET_COMMAND);
    extend(1, 9, 9);
    NEXT(FLEET_NOTHING);
    CHECK(!fleet_body_points(body));
}
static void no_point_follows_a_wrong_line(void) {
    static const char *const wrong[] = {"'id':1,'x':'3','y':3", "'id':1,'x':3", "'id':1,'x':1e999,'y':3", "'id':'1','x':3,'y':3",
        "'id':1,'x':3,'y':3,'heading':[]", "'id':1,'x':3,'y':3,'site':1", "'id':1,'x':3,'x':3,'y':3", "'id':1,'x",
        "'id':1,'x':3,'y':3,'leeway':-1"};
    extending();
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        drive(1);
        extend(1, 2, 2);
        say("{'do':'extend',%s}", wrong[i]);
        extend(1, 4, 4);
        NEXT(FLEET_ERROR);
        NEXT(FLEET_NOTHING);
        CHECK(fleet_body_points(body) == 2 && fleet_body_time_left(body) > 0);
        finish(1);
    }
}
static void a_drive_has_limits(void) {
    static char line[300 * 1024];
    extending();
    drive(1);
    for (int i = 1; i < FLEET_POINTS_MAX; i++) extend(1, i, 0), NEXT(FLEET_NOTHING);
    extend(1, 0, 0);
    ERROR_WITH("1024 points");
    CHECK(fleet_body_points(body) == FLEET_POINTS_MAX && fleet_body_corner(body, 2) == FLEET_POINTS_MAX - 1);
    finish(1);
    /* The second of these sites finds no room, and then one line is too long. */
    for (int width = 140 * 1024; width < 300 * 1024; width *= 2) {
        size_t length = (size_t)snprintf(line, sizeof line, quoted("{'do':'extend','id':1,'x':1,'y':1,'site':'%*s'}\n"), width, "");
        drive(1);
        pour(line, length);
        CHECK(pour(line, length) == FLEET_ERROR);
        extend(1, 4, 4);
        NEXT(FLEET_NOTHING);
        CHECK(fleet_body_points(body) == (length < 256 * 1024 ? 2u : 1u));
        finish(1);
    }
}
static void only_a_drive_is_blocked(void) {
    CHECK(!fleet_body_blocked(body, &state, NULL));
    drive(1);
    CHECK(fleet_body_blocked(body, &state, "a pallet"));
    ANSWER("{'id':1,'is':'failed','blocked':true,'why':'a pallet'}");
    work("'load':[]");
    NEXT(FLEET_COMMAND);
    CHECK(fleet_body_blocked(body, &state, NULL));
    ANSWER("{'id':1,'is':'failed','why':'something is in the way'}");
}
static void work_says_that_nothing_was_done(void) {
    work("'load':[]");
    NEXT(FLEET_COMMAND);
    CHECK(fleet_body_not_done(body, &state, "the bin is empty"));
    ANSWER("{'id':1,'is':'failed','not_done':true,'why':'the bin is empty'}");
}
static void a_welcome_has_the_settings(void) {
    const fleet_settings *s = fleet_body_settings(body);
    SAME(s->robot, "g1-7");
    CHECK(s->stopping == 0.5 && s->speed == 1.25 && s->x == 2 && s->y == 7.5 && s->heading == -0.5 && !s->has_speed_limit);
    say("{'welcome':2,'stopping':1}");
    ERROR_WITH("version 1");
    NEXT(FLEET_NOTHING);
    CHECK(fleet_body_fd(body) == -1);
}
static void hello_has_the_flags_and_no_state_comes_before_the_welcome(void) {
    fleet_body_close(body);
    CHECK(!setenv("FLEET_BODY_SOCKET", address.sun_path, 1));
    body = fleet_body_open(NULL, FLEET_GOES_ON | FLEET_RIDES_LIFTS);
    NEXT(FLEET_NOTHING);
    CHECK(accepted(0));
    fleet_body_state(body, &state);
    HEAR("{'hello':1,'stops_itself':false,'rides_lifts':true}");
    HEAR("");
}
static void open_refuses_what_cannot_work(void) {
    char path[200] = {0};
    memset(path, 'a', sizeof address.sun_path);
    CHECK(!fleet_body_open(path, FLEET_STOPS_ITSELF) && errno == ENAMETOOLONG);
    CHECK(!fleet_body_open("a", 0) && errno == EINVAL);
    CHECK(!fleet_body_open("a", FLEET_STOPS_ITSELF | FLEET_GOES_ON) && errno == EINVAL);
    CHECK(!unsetenv("FLEET_BODY_SOCKET") && !fleet_body_open(NULL, FLEET_STOPS_ITSELF) && errno == EDESTADDRREQ);
    fleet_body_close(NULL);
}
static void a_state_says_only_what_is_known(void) {
    SAME(report(), quoted("'pose':null}"));
    state = (fleet_state){true, true, true, 1.5, -2.25, 1e-20, 0.75, 3, "in manual mode", {{0}}};
    state.health[1] = (fleet_health){"safety", FLEET_LEVEL_ERROR, "bumper"};
    state.health[2] = (fleet_health){"arm", FLEET_LEVEL_WARN, NULL};
    state.health[FLEET_HEALTH_MAX - 1] = (fleet_health){"lidar", FLEET_LEVEL_OK, "fine"};
    SAME(report(), quoted("'pose':[1.5,-2.25,9.9999999999999995e-21],'battery':0.75,'load':3,'unavailable':'in manual mode',"
                          "'health':[{'name':'safety','level':'error','message':'bumper'},"
                          "{'name':'arm','level':'warn','message':''},{'name':'lidar','level':'ok','message':'fine'}]}"));
    state = (fleet_state){true, true, true, 1, NAN, 0, INFINITY, NAN, NULL, {{0}}};
    SAME(report(), quoted("'pose':null}"));
}
static void a_fast_loop_sends_twenty_states_a_second(void) {
    int lines = 0;
    for (int i = 0; i < 1024; i++) {
        clock_now += 1.0 / 1024;
        fleet_body_state(body, &state);
        lines += *hear_within(0) != 0;
    }
    CHECK(lines == 19);
}
static void texts_are_escaped_and_cut_between_characters(void) {
    static char text[2000];
    state.unavailable = "a\"\\\n\xc3\xa4\xff\xed\xa0\x80\xe2\x82";
    SAME(report(), quoted("'pose':null,'unavailable':'a\\u0022\\u005c\\u000a\xc3\xa4\\ufffd\\ufffd\\ufffd\\ufffd\\ufffd\\ufffd'}"));
    /* What is left of a long result is still too long, so the fleet refuses it. */
    memset(text, 'a', 519);
    strcpy(text + 519, "\xc3\xa4");
    drive(1);
    fleet_body_done(body, &state, text);
    hear_state();
    CHECK(strlen(hear_within(0)) == strlen("{'id':1,'is':'done','result':''}") + 519);
    memset(text, 1, sizeof text - 1);
    state.unavailable = text;
    for (int i = 0; i < FLEET_HEALTH_MAX; i++) state.health[i] = (fleet_health){text, FLEET_LEVEL_ERROR, text};
    const char *longest = report();
    SAME(longest + strlen(longest) - 4, "\"}]}");
}
static void each_command_has_its_fields(void) {
    drive(1);
    CHECK(COMMAND->kind == FLEET_DRIVE && COMMAND->id == 1 && COMMAND->x == 4.5 && COMMAND->y == -0.7 && !COMMAND->has_heading);
    SAME(COMMAND->site, "");
    CHECK(fleet_body_done(body, &state, NULL) && !COMMAND);
    ANSWER("{'id':1,'is':'done'}");
    say(" { 'x' : 0 , 'y':1E+2,'heading':1.5,'site':'dock','do':'drive','id':18446744073709551615,'seq':%u,'for':1 }\r", seq);
    NEXT(FLEET_COMMAND);
    CHECK(COMMAND->y == 100 && COMMAND->has_heading && COMMAND->heading == 1.5);
    SAME(COMMAND->site, "dock");
    fleet_body_failed(body, &state, "blocked");
    ANSWER("{'id':18446744073709551615,'is':'failed','why':'blocked'}");
    say("{'do':'work','id':2,'seq':%u,'for':1,'name':'pallet-9','stop':1,'epoch':9007199254740993,'action':'pick',"
        "'parameters':{'shelf':'B2','n':'','force':2.5},'service':2.5,'load':[5.0, -0.5],'task':{'a':[1]}}", seq);
    NEXT(FLEET_COMMAND);
    CHECK(COMMAND->kind == FLEET_WORK && COMMAND->stop == 1 && COMMAND->epoch == 9007199254740993u && COMMAND->service == 2.5);
    CHECK(COMMAND->load_count == 2 && COMMAND->load[0] == 5 && COMMAND->load[1] == -0.5);
    say("{'do':'configure','speed_limit':null,'parameters':{'shelf':'other'}}");
    NEXT(FLEET_CONFIGURE);
    SAME(COMMAND->name, "pallet-9");
    SAME(COMMAND->action, "pick");
    SAME(COMMAND->task, quoted("{'a':[1]}"));
    SAME(fleet_body_parameter(body, "shelf"), "B2");
    SAME(fleet_body_parameter(body, "n"), "");
    SAME(fleet_body_parameter(body, "force"), "2.5");
    CHECK(!fleet_body_parameter(body, "B2") && !fleet_body_parameter(body, "pallet-9"));
    state.has_load = true, state.load = 1.5;
    fleet_body_done(body, &state, "weighed");
    SAME(hear_state(), quoted("'pose':null,'load':1.5}"));
    HEAR("{'id':2,'is':'done','result':'weighed','load':1.5}");
    CHECK(!fleet_body_parameter(body, "shelf"));
    static const char *const others[] = {"enter','resource':'door','slot':2,'epoch':3", "dock'", "charge','to':0.9", "undock'"};
    for (int i = 0; i < 4; i++) {
        say("{'do':'%s,'id':3,'seq':%u,'for':1}", others[i], seq);
        NEXT(FLEET_COMMAND);
        CHECK((int)COMMAND->kind == FLEET_ENTER + i && COMMAND->to == (i == 2 ? 0.9 : 0) && !fleet_body_parameter(body, "shelf"));
        CHECK(i || (!strcmp(COMMAND->resource, "door") && COMMAND->slot == 2 && COMMAND->epoch == 3));
        fleet_body_done(body, &state, NULL);
        ANSWER("{'id':3,'is':'done','load':1.5}");
    }
}
static void configure_replaces_the_settings(void) {
    double value = 0;
    say("{'do':'configure','speed_limit':0.25,'parameters':{'horn':true,'gap':1.5,'voice':'low'}}");
    NEXT(FLEET_CONFIGURE);
    CHECK(fleet_body_settings(body)->has_speed_limit && fleet_body_settings(body)->speed_limit == 0.25);
    SAME(fleet_body_setting(body, "horn"), "true");
    SAME(fleet_body_setting(body, "voice"), "low");
    CHECK(fleet_body_number(fleet_body_setting(body, "gap"), &value) && value == 1.5);
    CHECK(!fleet_body_number("1,5", &value) && !fleet_body_number("1e999", &value) && !fleet_body_number(NULL, &value));
    say("{'do':'configure','speed_limit':'slow'}");
    ERROR_WITH("speed_limit");
    CHECK(fleet_body_settings(body)->has_speed_limit && fleet_body_settings(body)->speed_limit == 0.25 && value == 1.5);
    say("{'do':'configure','speed_limit':null,'parameters':{}}");
    NEXT(FLEET_CONFIGURE);
    CHECK(!fleet_body_settings(body)->has_speed_limit && !fleet_body_setting(body, "horn"));
    HEAR("");
}
static void time_counts_from_the_state_line(void) {
    CHECK(fleet_body_time_left(body) == 0);
    unsigned old = seq;
    report();
    clock_now += 0.25;
    say("{'do':'dock','id':1,'seq':%u,'for':1}", old);
    NEXT(FLEET_COMMAND);
    NEAR(fleet_body_time_left(body), 0.625);
    say("{'do':'continue','id':1,'seq':%u,'for':1}", seq);
    say("{'do':'continue','id':1,'seq':%u,'for':1}", old);
    say("{'do':'continue','id':2,'seq':%u,'for':9}", seq);
    say("{'do':'continue','id':1,'seq':%u,'for':9}", seq + FB_SENT);
    NEXT(FLEET_NOTHING);
    NEAR(fleet_body_time_left(body), 0.75);
    clock_now += 0.75;
    CHECK(fleet_body_time_left(body) == 0);
    NEXT(FLEET_STOP);
    NEXT(FLEET_NOTHING);
    HEAR("");
    fleet_body_stopped(body, &state);
    ANSWER("{'id':1,'is':'expired'}");
}
static void a_later_continue_revives_nothing(void) {
    drive(1);
    report();
    say("{'do':'continue','id':1,'seq':%u,'for':9}", seq);
    clock_now += 1;
    NEXT(FLEET_STOP);
    NEXT(FLEET_NOTHING);
    CHECK(fleet_body_time_left(body) == 0);
}
static void a_command_that_has_expired_does_not_start(void) {
    unsigned forgotten = seq;
    for (int i = 0; i < FB_SENT; i++) report();
    const unsigned unknown[] = {forgotten, 0, seq + 9};
    for (int i = 0; i < 3; i++) {
        say("{'do':'dock','id':1,'seq':%u,'for':1e6}", unknown[i]);
        NEXT(FLEET_NOTHING);
        ANSWER("{'id':1,'is':'expired'}");
    }
    say("{'do':'dock','id':2,'seq':%u,'for':1}", seq);
    clock_now += 1;
    NEXT(FLEET_NOTHING);
    ANSWER("{'id':2,'is':'expired'}");
    CHECK(!COMMAND);
}
static void a_halt_is_answered_once_the_body_stands(void) {
    drive(1);
    say("{'do':'halt','id':7}");
    NEXT(FLEET_NOTHING);
    say("{'do':'halt','id':1}");
    say("{'do':'continue','id':1,'seq':%u,'for':1}", seq);
    NEXT(FLEET_STOP);
    NEXT(FLEET_NOTHING);
    CHECK(fleet_body_time_left(body) == 0);
    HEAR("");
    clock_now += 5;
    CHECK(fleet_body_stopped(body, &state));
    ANSWER("{'id':1,'is':'stopped'}");
    say("{'do':'halt','id':1}");
    NEXT(FLEET_NOTHING);
    CHECK(!fleet_body_stopped(body, &state) && !fleet_body_done(body, &state, NULL) && !fleet_body_failed(body, &state, NULL));
    HEAR("");
    drive(2);
    say("{'do':'halt','id':2}");
    NEXT(FLEET_STOP);
    fleet_body_done(body, &state, NULL);
    ANSWER("{'id':2,'is':'done'}");
}
static void a_wind_down_is_told_until_the_answer(void) {
    for (unsigned id = 1; id <= 2; id++) {
        say("{'do':'work','id':%u,'seq':%u,'for':1,'name':'a','stop':0,'epoch':1,'service':9}", id, seq);
        NEXT(FLEET_COMMAND);
        report();
        CHECK(!strstr(heard, "winding_down"));
        say("{'do':'halt','id':%u}", id);
        NEXT(FLEET_STOP);
        fleet_body_winds_down(body);
        report();
        CHECK(strstr(heard, quoted(",'winding_down':true,")) != NULL);
        fleet_body_stopped(body, &state);
        ANSWER(id == 1 ? "{'id':1,'is':'stopped'}" : "{'id':2,'is':'stopped'}");
        report();
        CHECK(!strstr(heard, "winding_down"));
    }
}
static void a_stop_that_nobody_asked_for_is_a_failure(void) {
    drive(1);
    fleet_body_stopped(body, &state);
    ANSWER("{'id':1,'is':'failed','why':'the body stopped by itself'}");
}
static void no_hello_comes_until_the_body_stands(void) {
    drive(1);
    unsigned old = seq;
    hang_up();
    NEXT(FLEET_STOP);
    CHECK(fleet_body_time_left(body) == 0);
    for (int i = 0; i < 5; i++) {
        clock_now += 1;
        fleet_body_state(body, &state);
        NEXT(FLEET_NOTHING);
        CHECK(!accepted(0) && COMMAND);
    }
    CHECK(fleet_body_stopped(body, &state));
    greet();
    HEAR("");
    say("{'do':'dock','id':1,'seq':%u,'for':1e6}", old);
    NEXT(FLEET_NOTHING);
    ANSWER("{'id':1,'is':'expired'}");
    drive(1);
}
static void a_second_command_stops_the_first_and_does_not_start(void) {
    drive(1);
    say("{'do':'dock','id':2,'seq':%u,'for':1}", seq);
    say("{'do':'dock','id':3,'seq':%u,'for':1}", seq);
    ERROR_WITH("before the answer");
    NEXT(FLEET_STOP);
    CHECK(COMMAND->id == 1);
    fleet_body_stopped(body, &state);
    NEXT(FLEET_NOTHING);
    HEAR("");
    greet();
}
static void writing_to_a_closed_socket_stops_the_body_and_keeps_the_reason(void) {
    drive(1);
    say("{'error':'battery: is above 1','field':'battery'}");
    ERROR_WITH("a line: battery: is above 1");
    say("{'error':'another body is connected','field':'hello'}");
    hang_up();
    clock_now += 0.125;
    fleet_body_state(body, &state);
    CHECK(fleet_body_time_left(body) == 0);
    NEXT(FLEET_STOP);
    ERROR_WITH("hello: another body is connected");
}
static void the_body_waits_for_robot_and_says_so_once(void) {
    stop_listening();
    NEXT(FLEET_NOTHING);
    clock_now += 1;
    ERROR_WITH(address.sun_path);
    clock_now += 1;
    NEXT(FLEET_NOTHING);
    start_listening();
    greet();
}
static void a_robot_that_reads_nothing_blocks_nothing(void) {
    static char text[513];
    state.unavailable = memset(text, 1, 512);
    for (int i = 0; i < 2000; i++) clock_now += 0.125, fleet_body_state(body, &state);
    int lines = 0;
    for (; *hear_within(0); lines++) {
        SAME(heard + strlen(heard) - 2, "\"}");
        NEXT(FLEET_NOTHING);
    }
    CHECK(lines > 1 && lines < 2000);
    report();
    for (int i = 0; i < 2000 && fleet_body_fd(body) >= 0 && !body->broken; i++) {
        say("{'do':'dock','id':1,'seq':0,'for':1}");
        NEXT(FLEET_NOTHING);
    }
    NEXT(FLEET_NOTHING);
    CHECK(fleet_body_fd(body) == -1);
}
static void unknown_commands_fail_and_unknown_lines_are_ignored(void) {
    say("{'do':'wave','id':1}");
    say("{'news':[1,{'do':'dock'}]}");
    say("{}");
    NEXT(FLEET_NOTHING);
    HEAR("");
    say("{'do':'drive\\u0000','id':1,'seq':%u,'for':1,'x':1,'y':1}", seq);
    ERROR_WITH("does not know");
    ANSWER("{'id':1,'is':'failed','why':'the body does not know the command drive\xef\xbf\xbd'}");
}
static void a_wrong_field_fails_the_command_by_name(void) {
    static const char *const cases[][2] = {
        {"drive','y':1", "x"}, {"drive','x':1,'y':'1'", "y"}, {"drive','x':1e999,'y':1", "x"}, {"charge','to':null", "to"},
        {"drive','x':1,'y':1,'heading':[]", "heading"}, {"drive','x':1,'y':1,'site':3", "site"}, {"work'", "name"},
        {"enter','resource':'a','slot':-1", "slot"}, {"enter','resource':'a','slot':0,'epoch':1.5", "epoch"},
        {"enter','resource':'a','slot':0,'epoch':18446744073709551616", "epoch"},
        {"work','name':'a','stop':0,'epoch':1,'service':-1", "service"},
        {"work','name':'a','stop':0,'epoch':1,'service':1,'load':[1,2,3,4,5,6,7,8,9,0,1,2,3,4,5,6,7]", "load"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char answer[200];
        say("{'do':'%s,'id':1,'seq':%u,'for':1}", cases[i][0], seq);
        NEXT(FLEET_ERROR);
        snprintf(answer, sizeof answer, "{'id':1,'is':'failed','why':'`robot` sent a command with a missing or wrong %s'}", cases[i][1]);
        ANSWER(answer);
        CHECK(!COMMAND);
    }
}
static void only_fields_at_the_top_count(void) {
    say("{'task':{'do':'halt','id':9,'for':99,'a':[{'name':'no'},'}]']},'note':'\\',\\'id\\':8,\\\\','parameters':{'for':'77','id':'6'},"
        "'d\\u006f':'w\\u006Frk','id':1,'idle':5,'seq':%u,'for':1,'name':'yes','stop':0,'epoch':1,'service':0}", seq);
    NEXT(FLEET_COMMAND);
    CHECK(COMMAND->kind == FLEET_WORK && COMMAND->id == 1);
    SAME(COMMAND->name, "yes");
    SAME(fleet_body_parameter(body, "for"), "77");
    NEAR(fleet_body_time_left(body), 1);
}
static void escapes_are_read(void) {
    work("'action':'\\'\\\\\\/\\b\\f\\n\\r\\t\\u00e4\\u20AC\\ud83e\\udd16\xf0\x9f\xa4\x96','parameters':{'a\\u0000b':'c'}");
    NEXT(FLEET_COMMAND);
    SAME(COMMAND->action, "\"\\/\b\f\n\r\t\xc3\xa4\xe2\x82\xac\xf0\x9f\xa4\x96\xf0\x9f\xa4\x96");
    CHECK(!fleet_body_parameter(body, "a"));
}
static void a_broken_line_is_dropped_and_the_command_goes_on(void) {
    static const char *const values[] = {
        "", "01", "1.", ".5", "+1", "-", "1e", "1e+", "NaN", "tru", "nulll", "[1,]", "[,]", "[1 2]", "[1}", "{1:2}", "{'a'}", "{'a':1,}",
        "'a", "'\\x'", "'\\u12'", "'\\u12g4'", "'\\ud83e'", "'\\udd16'", "'\\ud83e\\u0041'", "'\t'", "'\x80'", "'\xc0\xaf'",
        "'\xed\xa0\x80'", "'\xf4\x90\x80\x80'", "'\xe2\x82'", "1}", "1} {", "1,", "1,'id':1", "'\\"};
    drive(1);
    for (size_t i = 0; i < sizeof values / sizeof *values; i++) {
        say("{'do':'halt','id':1,'a':%s}", values[i]);
        NEXT(FLEET_ERROR);
    }
    say("['do','halt']");
    NEXT(FLEET_ERROR);
    say("{'do':'halt','id':'1'}");
    NEXT(FLEET_ERROR);
    static const char with_nul[] = "{\"do\":\"halt\",\"id\":1}\0x\n";
    CHECK(pour(with_nul, sizeof with_nul - 1) == FLEET_ERROR);
    NEAR(fleet_body_time_left(body), 1);
    HEAR("");
}
static void a_line_may_come_byte_by_byte(void) {
    char line[200];
    snprintf(line, sizeof line, "{\"do\":\"drive\",\"id\":1,\"seq\":%u,\"for\":1,\"x\":1,\"y\":2,\"site\":\"\xc3\xa4\"}\n", seq);
    for (const char *p = line; *p; p++) CHECK(pour(p, 1) == (*p == '\n' ? FLEET_COMMAND : FLEET_NOTHING));
    SAME(COMMAND->site, "\xc3\xa4");
}
static void half_a_line_does_not_outlive_its_connection(void) {
    CHECK(pour("{\"do\":", 6) == FLEET_NOTHING);
    hang_up();
    NEXT(FLEET_NOTHING);
    greet();
}
static void lines_have_a_limit(void) {
    static char line[3 * FB_LINE];
    for (size_t length = FB_LINE; length <= FB_LINE + 1; length++) {
        size_t head = (size_t)sprintf(line, "{\"do\":\"drive\",\"id\":1,\"seq\":%u,\"for\":1,\"x\":1,\"y\":2,\"site\":\"", seq);
        memset(line + head, 'a', length - head);
        memcpy(line + length - 2, "\"}\n", 3);
        CHECK(pour(line, length + 1) == (length == FB_LINE ? FLEET_COMMAND : FLEET_ERROR));
        CHECK(length == FB_LINE ? strlen(COMMAND->site) == length - head - 2 : !COMMAND);
        if (fleet_body_done(body, &state, NULL)) ANSWER("{'id':1,'is':'done'}");
    }
    drive(2);
    memset(line, ' ', sizeof line);
    strcpy(line + sizeof line - 30, "{\"do\":\"halt\",\"id\":2}\n");
    CHECK(pour(line, strlen(line)) == FLEET_ERROR);
    memset(line, '[', FB_LINE);
    memcpy(line, "{\"a\":", 5);
    line[FB_LINE] = '\n';
    CHECK(pour(line, FB_LINE + 1) == FLEET_ERROR);
    NEAR(fleet_body_time_left(body), 1);
}

static uint64_t seed = 45;
static size_t below(size_t limit) {
    seed = seed * 6364136223846793005u + 1442695040888963407u;
    return (size_t)(seed >> 33) % limit;
}
static void mutated_lines_do_no_harm(void) {
    static const char *const lines[] = {
        "{'do':'work','id':1,'seq':%u,'for':1.0,'name':'\\ud83e\\udd16\xc3\xa4','stop':0,'epoch':1,'action':'pick',"
        "'parameters':{'a':'b\\n'},'service':2e0,'load':[5.0,-1],'task':{'id':[true,null,{}]}}",
        "{'do':'drive','id':1,'seq':%u,'for':1,'x':-0.5,'y':1E2,'heading':0,'site':'dock'}",
        "{'do':'enter','id':1,'seq':%u,'for':1,'resource':'door','slot':0,'epoch':2}",
        "{'do':'continue','id':1,'seq':%u,'for':1}",
        "{'do':'configure','speed_limit':%u,'parameters':{'a':[1],'b':false}}",
        "{'welcome':1,'robot':'a','stopping':%u,'speed':1,'at':[1,2,3]}",
        "{'error':'no','field':'%u'}"};
    static const char marks[] = "{}[]\":,\\u0-.e9 \xc3\xed\xf0\x80";
    int events[FLEET_ERROR + 1] = {0};
    for (int round = 0; round < 5000; round++) {
        char line[600];
        size_t length = (size_t)snprintf(line, sizeof line, quoted(lines[below(sizeof lines / sizeof *lines)]), seq);
        for (size_t changes = 1 + below(3); changes-- && length > 1;) {
            size_t at = below(length), how = below(8);
            if (how == 0) length = at + 1;
            else if (how < 3) memmove(line + at, line + at + 1, --length - at);
            else if (how < 5) memmove(line + at + 1, line + at, length++ - at);
            if (how >= 3) line[at] = how == 7 ? (char)below(256) : marks[below(sizeof marks)];
        }
        line[length++] = '\n';
        size_t cut = below(length);
        pour(line, cut);
        events[pour(line + cut, length - cut)]++;
        if (COMMAND) {
            CHECK(isfinite(COMMAND->x) && COMMAND->service >= 0 && COMMAND->load_count <= FLEET_LOAD_MAX);
            CHECK(strlen(COMMAND->name) + strlen(COMMAND->site) + strlen(COMMAND->task) + strlen(COMMAND->resource) < length);
            fleet_body_done(body, &state, fleet_body_parameter(body, "a"));
        }
        while (*hear_within(0)) {
            const char *end = fb_skip(heard, 0);
            CHECK(end && !*end);
        }
        if (fleet_body_fd(body) < 0) greet();
        else report();
    }
    CHECK(events[FLEET_COMMAND] > 25 && events[FLEET_CONFIGURE] > 5 && events[FLEET_ERROR] > 2500);
    drive(2);
}

static void on_alarm(int number) { (void)number; }
static void next_waits_for_the_timeout_the_expiry_or_a_signal(void) {
    real_clock = true;
    say("{'do':'dock','id':1,'seq':0,'for':1}");
    double began = fleet_body_now();
    CHECK(fleet_body_next(body, 0.02) == FLEET_NOTHING && fleet_body_now() - began >= 0.02);
    ANSWER("{'id':1,'is':'expired'}");
    CHECK(fleet_body_next(body, NAN) == FLEET_NOTHING && fleet_body_next(body, -1) == FLEET_NOTHING);
    /* The test's clock starts the command, so that a slow machine cannot make it expire first. */
    clock_now = body->sent[seq % FB_SENT], real_clock = false;
    say("{'do':'dock','id':2,'seq':%u,'for':0.05}", seq);
    NEXT(FLEET_COMMAND);
    real_clock = true;
    CHECK(fleet_body_next(body, 30) == FLEET_STOP);
    struct sigaction action = {.sa_handler = on_alarm};
    CHECK(!sigaction(SIGALRM, &action, NULL) && !setitimer(ITIMER_REAL, &(struct itimerval){{0, 10000}, {0, 10000}}, NULL));
    CHECK(fleet_body_next(body, 30) == FLEET_NOTHING);
    CHECK(!setitimer(ITIMER_REAL, &(struct itimerval){{0, 0}, {0, 0}}, NULL));
    CHECK(fleet_body_now() - began < 20);
}

static void run(const char *name, void (*test)(void)) {
    test_name = name;
    real_clock = false, clock_now = 1000, seq = 0;
    memset(&state, 0, sizeof state);
    start_listening();
    body = fleet_body_open(address.sun_path, FLEET_STOPS_ITSELF);
    greet();
    test();
    fleet_body_close(body);
    stop_listening();
}
#define RUN(test) (run(#test, test), count++)

int main(int argc, char **argv) {
    int count = 0;
    if (argc > 1) CHECK(setlocale(LC_NUMERIC, argv[1]) && strcmp(localeconv()->decimal_point, ".") != 0);
    signal(SIGPIPE, SIG_DFL);
    make_folder();
    RUN(a_welcome_has_the_settings);
    RUN(hello_has_the_flags_and_no_state_comes_before_the_welcome);
    RUN(open_refuses_what_cannot_work);
    RUN(a_state_says_only_what_is_known);
    RUN(a_fast_loop_sends_twenty_states_a_second);
    RUN(texts_are_escaped_and_cut_between_characters);
    RUN(each_command_has_its_fields);
    RUN(a_drive_grows_only_with_the_flag);
    RUN(a_body_states_its_size_and_gets_leeway);
    RUN(only_straight_lines_are_merged);
    RUN(an_extend_counts_only_for_the_drive_that_goes_on);
    RUN(no_point_follows_a_wrong_line);
    RUN(a_drive_has_limits);
    RUN(only_a_drive_is_blocked);
    RUN(work_says_that_nothing_was_done);
    RUN(configure_replaces_the_settings);
    RUN(time_counts_from_the_state_line);
    RUN(a_later_continue_revives_nothing);
    RUN(a_command_that_has_expired_does_not_start);
    RUN(a_halt_is_answered_once_the_body_stands);
    RUN(a_wind_down_is_told_until_the_answer);
    RUN(a_stop_that_nobody_asked_for_is_a_failure);
    RUN(no_hello_comes_until_the_body_stands);
    RUN(a_second_command_stops_the_first_and_does_not_start);
    RUN(writing_to_a_closed_socket_stops_the_body_and_keeps_the_reason);
    RUN(the_body_waits_for_robot_and_says_so_once);
    RUN(a_robot_that_reads_nothing_blocks_nothing);
    RUN(unknown_commands_fail_and_unknown_lines_are_ignored);
    RUN(a_wrong_field_fails_the_command_by_name);
    RUN(only_fields_at_the_top_count);
    RUN(escapes_are_read);
    RUN(a_broken_line_is_dropped_and_the_command_goes_on);
    RUN(a_line_may_come_byte_by_byte);
    RUN(half_a_line_does_not_outlive_its_connection);
    RUN(lines_have_a_limit);
    RUN(mutated_lines_do_no_harm);
    RUN(next_waits_for_the_timeout_the_expiry_or_a_signal);
    printf("protocol: %d tests passed with the decimal mark %s\n", count, localeconv()->decimal_point);
    return 0;
}
