/* The second translation unit of linked.cpp. */
#include "../fleet_body.h"

fleet_body *open_in_c(const char *path) { return fleet_body_open(path, FLEET_STOPS_ITSELF); }
