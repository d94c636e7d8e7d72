/* Runs the cart, whose path is the argument, as a process. Its commands last long, except where a test needs their end. */
#include "mock.h"

#include <signal.h>
#include <sys/wait.h>

enum { PATIENCE = 20000 }; /* milliseconds */

static pid_t cart;
static unsigned seq;
static double x, y, heading, battery, load;

static void end_cart(void) {
    kill(cart, SIGKILL);
    waitpid(cart, NULL, 0);
}
/* Returns whether the next line is a state line. */
static bool hear(void) {
    CHECK(*hear_within(PATIENCE) != 0);
    const char *format = "{\"seq\":%u,\"pose\":[%lf,%lf,%lf],\"battery\":%lf,\"load\":%lf}";
    return sscanf(heard, format, &seq, &x, &y, &heading, &battery, &load) == 6;
}
static void answer(const char *part) {
    for (int lines = 0; hear(); lines++) CHECK(lines < 400);
    CHECK(strstr(heard, quoted(part)) != NULL);
}
static void greet(const char *at) {
    CHECK(accepted(PATIENCE));
    SAME(hear_within(PATIENCE), quoted("{'hello':1,'stops_itself':true,'extends':true}"));
    say("{'welcome':1,'robot':'cart','stopping':0.5,'speed':100,'at':%s}", at);
    CHECK(hear());
}
static void work(const char *name, const char *more) {
    say("{'do':'work','id':1,'seq':%u,'for':60,'name':'%s','stop':0,'epoch':1,%s}", seq, name, more);
}

int main(int argc, char **argv) {
    int output[2];
    real_clock = true;
    make_folder();
    start_listening();
    CHECK(argc == 2 && !pipe(output) && (cart = fork()) >= 0);
    if (!cart) {
        dup2(output[1], 1);
        execl(argv[1], argv[1], address.sun_path, (char *)NULL);
        _exit(127);
    }
    atexit(end_cart);

    test_name = "a delivery";
    greet("[2,7,0.5]");
    CHECK(x == 2 && y == 7 && heading == 0.5 && battery == 1 && load == 0);
    work("a", "'action':'pick','service':0");
    answer("'is':'done','load':1}");
    say("{'do':'drive','id':1,'seq':%u,'for':60,'x':5,'y':11,'heading':1}", seq);
    answer("'is':'done'");
    CHECK(hypot(x - 5, y - 11) < 1e-5 && heading == 1 && battery < 1);
    double began = fleet_body_now();
    work("a", "'action':'drop','service':0.1");
    answer("'is':'done','load':0}");
    CHECK(fleet_body_now() - began >= 0.1);
    say("{'do':'charge','id':1,'seq':%u,'for':60,'to':1}", seq);
    answer("'is':'done'");
    CHECK(battery == 1);

    test_name = "work that grips nothing";
    work("b", "'action':'pick','service':50");
    say("{'do':'halt','id':1}");
    answer("'is':'stopped','load':0}");
    work("c", "'action':'weld','service':0");
    answer("'is':'failed'");
    work("d", "'service':0");
    answer("'is':'done','load':0}");
    char printed[200] = {0};
    CHECK(readable(output[0], 0) && read(output[0], printed, sizeof printed - 1) > 0);
    SAME(printed, "reaching a\npicked a\nreaching a\ndropped a\nreaching b\nreaching c\nreaching d\n");

    test_name = "a growing drive goes round its corners";
    say("{'do':'configure','speed_limit':0}");
    say("{'do':'drive','id':2,'seq':%u,'for':60,'x':5,'y':12}", seq);
    say("{'do':'extend','id':2,'x':5,'y':13}\n{'do':'extend','id':2,'x':3,'y':13}\n{'do':'extend','id':2,'x':3,'y':11}");
    say("{'do':'extend','id':2,'x':5,'y':11,'heading':2}\n{'do':'configure','speed_limit':10}");
    double full = battery;
    answer("'is':'done'");
    CHECK(hypot(x - 5, y - 11) < 1e-5 && heading == 2);
    NEAR((full - battery) / 0.0001, 8); /* the metres that it has driven */

    test_name = "a frozen cart keeps the speed limit, and stops when its command expires";
    say("{'do':'configure','speed_limit':2}");
    say("{'do':'drive','id':1,'seq':%u,'for':0.3,'x':1000,'y':11}", seq);
    while (hear() && x < 5.001) continue;
    bool moving = strstr(heard, "pose") != NULL;
    kill(cart, SIGSTOP);
    poll(NULL, 0, 600);
    kill(cart, SIGCONT);
    if (moving) answer("'id':1");
    CHECK(strstr(heard, "expired") && x <= 5 + 2 * 0.3 + 1e-5);

    test_name = "a second welcome does not move the cart";
    double before = x;
    hang_up();
    greet("[0,0,0]");
    CHECK(x == before);
    puts("cart: passed");
    return 0;
}
