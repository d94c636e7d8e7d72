//! Stands in for the software of a real robot: legs, a camera and a stop button.

/// They walk 2 m/s.
pub(crate) mod legs {
    use std::sync::Mutex;
    use std::time::Duration;

    use fleet_zenoh::prelude::{Place, Point, Pose};

    static AT: Mutex<Point> = Mutex::new(Point::new(0.0, 0.0));

    pub(crate) async fn walk_to(goal: Point) -> std::io::Result<()> {
        loop {
            tokio::time::sleep(Duration::from_millis(50)).await;
            let mut at = AT.lock().expect("nothing panics with the lock");
            let share = 0.1 / at.distance(goal);
            if share >= 1.0 {
                *at = goal;
                return Ok(());
            }
            let part = |from: f64, to: f64| from + share * (to - from);
            *at = Point::new(part(at.x(), goal.x()), part(at.y(), goal.y()));
        }
    }

    /// These legs move only while `walk_to` is awaited, so they stand already.
    pub(crate) async fn stand() {}

    pub(crate) fn pose() -> Pose {
        Place::from(*AT.lock().expect("nothing panics with the lock")).into()
    }

    pub(crate) const fn wear() -> f64 {
        0.5
    }
}

/// It sees each gauge that you type as a line `NAME X Y`.
pub(crate) mod camera {
    use std::time::Duration;

    pub(crate) struct Gauge {
        pub(crate) name: String,
        pub(crate) x: f64,
        pub(crate) y: f64,
    }

    pub(crate) async fn next_gauge() -> Gauge {
        super::typed(|line| {
            let [name, x, y] = Vec::from_iter(line.split_whitespace()).try_into().ok()?;
            let (name, x, y) = (name.to_owned(), x.parse().ok()?, y.parse().ok()?);
            Some(Gauge { name, x, y })
        })
        .await
    }

    pub(crate) async fn read(gauge: &str) -> std::io::Result<String> {
        tokio::time::sleep(Duration::from_millis(200)).await;
        println!("the camera has read {gauge}");
        Ok("4.2 bar".to_owned())
    }
}

/// You press it by typing `stop`.
pub(crate) mod stop_button {
    pub(crate) async fn pressed() {
        super::typed(|line| (line.trim() == "stop").then_some(())).await;
    }
}

/// Waits for a line of the standard input that `read` understands.
async fn typed<T>(read: impl Fn(&str) -> Option<T>) -> T {
    use std::sync::{Mutex, Once};

    static LINES: Mutex<Vec<String>> = Mutex::new(Vec::new());
    static READER: Once = Once::new();
    let lines = || LINES.lock().expect("nothing panics with the lock");
    READER.call_once(|| {
        let typed = move || {
            std::io::stdin()
                .lines()
                .map_while(Result::ok)
                .for_each(|line| lines().push(line))
        };
        std::thread::spawn(typed);
    });
    loop {
        let line = lines().extract_if(.., |line| read(line).is_some()).next();
        match line.and_then(|line| read(&line)) {
            Some(value) => return value,
            None => tokio::time::sleep(std::time::Duration::from_millis(50)).await,
        }
    }
}
