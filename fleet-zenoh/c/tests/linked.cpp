// The header compiles as C++11, and a body passes between two translation units of two languages.
#include "../fleet_body.h"

#include <memory>

extern "C" fleet_body *open_in_c(const char *path);

int main() {
    std::unique_ptr<fleet_body, decltype(&fleet_body_close)> body(open_in_c("no-such-folder/body.sock"), fleet_body_close);
    fleet_state state{};
    fleet_body_state(body.get(), &state);
    bool refused = fleet_body_next(body.get(), 0) == FLEET_ERROR && strstr(fleet_body_error(body.get()), "no-such-folder");
    return refused && !fleet_body_done(body.get(), &state, nullptr) ? 0 : 1;
}
