/* A simulated cart that drives, picks, drops and charges. Copy it, and put your robot in place of the motors and the grip.
 *
 *     gcc cart.c -o cart -lm
 *     ./cart SOCKET
 *
 * CART_LOAD is the number of loads that are on the cart at its start. A real cart reads its load sensor instead.
 *
 * SPDX-License-Identifier: MIT OR Apache-2.0 */
#include "fleet_body.h"

#include <math.h>

static const double TICK = 0.05;     /* seconds */
static const double DRAIN = 0.0001;  /* of the battery, each metre */
static const double CHARGING = 0.1;  /* of the battery, each second */

static fleet_state cart = {.has_battery = true, .battery = 1, .has_load = true};

/* The motors' last command. It expires by itself, so the cart stops even if this program is frozen. */
static struct { double speed, charging, since, seconds; } motors;

/* Adds what the motors have done since their last command, and ends that command. */
static void settle(void) {
    double now = fleet_body_now(), seconds = fmin(now - motors.since, motors.seconds), metres = motors.speed * seconds;
    cart.x += metres * cos(cart.heading);
    cart.y += metres * sin(cart.heading);
    cart.battery = fmin(1, fmax(0, cart.battery - DRAIN * metres + motors.charging * seconds));
    motors.speed = motors.charging = motors.seconds = 0;
    motors.since = now;
}

static size_t passed; /* how many points of its drive the cart has behind it */

static void drive(fleet_body *body) {
    const fleet_settings *settings = fleet_body_settings(body);
    size_t corner = fleet_body_corner(body, passed);
    const fleet_point *to = fleet_body_point(body, corner);
    double distance = hypot(to->x - cart.x, to->y - cart.y);
    if (distance < 1e-6) {
        if ((passed = corner + 1) < fleet_body_points(body)) {
            drive(body);
            return;
        }
        if (to->has_heading) cart.heading = to->heading;
        fleet_body_done(body, &cart, NULL);
        return;
    }
    cart.heading = atan2(to->y - cart.y, to->x - cart.x);
    motors.speed = settings->has_speed_limit ? fmin(settings->speed, settings->speed_limit) : settings->speed;
    if (motors.speed > 0) motors.seconds = fmin(distance / motors.speed, fleet_body_time_left(body));
}

static void work(fleet_body *body, const fleet_command *job, double began) {
    bool pick = !strcmp(job->action, "pick"), drop = !strcmp(job->action, "drop");
    if (*job->action && !pick && !drop) {
        fleet_body_failed(body, &cart, "the cart knows only the actions pick and drop");
        return;
    }
    /* A grip cannot be undone, so look at the time just before it. */
    if (fleet_body_now() - began < job->service || fleet_body_time_left(body) <= 0) return;
    if (pick || drop) {
        cart.load += pick ? 1 : -1;
        printf("%s %s\n", pick ? "picked" : "dropped", job->name);
        fflush(stdout);
    }
    fleet_body_done(body, &cart, NULL);
}

static void charge(fleet_body *body, double to) {
    if (cart.battery >= fmin(to, 1)) {
        fleet_body_done(body, &cart, NULL);
        return;
    }
    motors.charging = CHARGING;
    motors.seconds = fleet_body_time_left(body);
}

/* The robot remembers a load over a restart of this program, and stands while the cart tells none. */
static bool read_load(void) {
    const char *text = getenv("CART_LOAD");
    if (!text || !*text) return true;
    if (text[strspn(text, "0123456789")]) {
        fprintf(stderr, "cart: CART_LOAD must be a number of loads, such as 1, but is '%s'\n", text);
        return false;
    }
    cart.load = strtod(text, NULL);
    return true;
}

int main(int argc, char **argv) {
    if (!read_load()) return 2;
    fleet_body *body = fleet_body_open(argc > 1 ? argv[1] : NULL, FLEET_STOPS_ITSELF | FLEET_EXTENDS);
    if (!body) {
        fprintf(stderr, "cart: %s. Give the socket of `robot` as the argument, or in FLEET_BODY_SOCKET\n", strerror(errno));
        return 2;
    }
    const fleet_settings *settings = fleet_body_settings(body);
    for (double began = 0;;) {
        fleet_event event = fleet_body_next(body, motors.seconds > 0 ? fmin(motors.seconds, TICK) : TICK);
        const fleet_command *command = fleet_body_command(body);
        settle();
        if (event == FLEET_WELCOME && !cart.has_pose) {
            cart.x = settings->x, cart.y = settings->y, cart.heading = settings->heading;
            cart.has_pose = true;
        } else if (event == FLEET_ERROR) {
            fprintf(stderr, "cart: %s\n", fleet_body_error(body));
        } else if (event == FLEET_STOP) {
            fleet_body_stopped(body, &cart); /* a real cart brakes first, and says this when it stands */
        } else if (event == FLEET_COMMAND) {
            began = fleet_body_now(), passed = 0;
            if (command->kind == FLEET_WORK) printf("reaching %s\n", command->name);
            fflush(stdout);
        }
        if (fleet_body_time_left(body) > 0) {
            if (command->kind == FLEET_DRIVE) drive(body);
            else if (command->kind == FLEET_WORK) work(body, command, began);
            else if (command->kind == FLEET_CHARGE) charge(body, command->to);
            else fleet_body_done(body, &cart, NULL); /* it needs to do nothing to enter, dock or undock */
        }
        fleet_body_state(body, &cart);
    }
}
