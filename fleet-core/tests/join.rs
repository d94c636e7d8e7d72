//! Processes that ask before they take part: copied files, lost folders, settings that differ, nodes that do not ask.

mod absence;
mod calendars;
mod identity;
mod memory;
mod names;
mod restart;
mod settings;
mod site;
mod years;
