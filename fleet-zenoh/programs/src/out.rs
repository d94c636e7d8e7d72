//! What is printed for people. No control character of a file or a client gets past these functions.

use std::fmt::{Arguments, Display};
use std::io::{self, ErrorKind, Write};
use std::sync::OnceLock;

use fleet_files::text::printable;
use zenoh::Wait;
use zenoh::session::WeakSession;

/// A session with QUIC links, which must be closed even if the program ends early. Otherwise others may wait for its handshakes.
pub(crate) static TO_CLOSE: OnceLock<WeakSession> = OnceLock::new();

fn exit(code: i32) -> ! {
    if let Some(session) = TO_CLOSE.get() {
        let _ = session.close().wait();
    }
    std::process::exit(code)
}

/// One line for people, with names in the place of ids.
pub(crate) fn line(text: Arguments<'_>) {
    data(&crate::names::readable(&text.to_string()));
}

/// One line as it is, such as JSON. The program ends if the reader has closed the pipe.
pub(crate) fn data(text: &impl Display) {
    let mut out = io::stdout().lock();
    let printed = writeln!(out, "{}", printable(&text.to_string())).and_then(|()| out.flush());
    match printed {
        Ok(()) => {}
        Err(error) if error.kind() == ErrorKind::BrokenPipe => exit(0),
        Err(error) => {
            eprintln!("error: the output cannot be written: {error}");
            exit(1);
        }
    }
}

/// Prints a line, as `println!` does, and does not panic.
macro_rules! outln {
    () => { $crate::out::line(format_args!("")) };
    ($($text:tt)*) => { $crate::out::line(format_args!($($text)*)) };
}
pub(crate) use outln;

/// Prints a line for people on the standard error, and does not panic if nobody reads it.
pub(crate) fn remark(text: impl Display) {
    let _ = writeln!(
        io::stderr(),
        "{}",
        printable(&crate::names::for_people(&text.to_string()))
    );
}
