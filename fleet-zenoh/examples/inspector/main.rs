//! One robot of a fleet that needs no server and no addresses: `inspector NAME [--found]`.

mod vendor;

use fleet_zenoh::prelude::*;
use vendor::{camera, legs, stop_button};

struct Inspector;

// A halt drops the running future, and so does the end of the lease.
impl AsyncBody for Inspector {
    const STOPS_BY_ITSELF: bool = false; // `true` only if a watchdog stops the legs when this program dies

    async fn drive(&self, to: Point) -> Result<(), Failure> {
        Ok(legs::walk_to(to).await?)
    }
    async fn work(&self, job: Job) -> Result<String, Failure> {
        Ok(camera::read(job.text("gauge")?).await?)
    }
    async fn halt(&self) {
        legs::stand().await;
    }
    fn pose(&self) -> Pose {
        legs::pose()
    }
    fn price(&self, _: &Task) -> OwnPrice {
        OwnPrice::new().with_cost(legs::wear())
    }
}

#[tokio::main]
async fn main() -> Result<(), Error> {
    log_to_stderr();
    let name = std::env::args()
        .nth(1)
        .ok_or("give the robot's name".to_owned())?;
    let fleet = Joiner::named("boiler-house", &name, &["read"])?
        .spawn(Inspector)
        .await?;
    if std::env::args().any(|word| word == "--found") {
        fleet.found().await?; // only once in the life of the fleet
    }
    let (news, mut ctrl_c) = (fleet.news(), Box::pin(tokio::signal::ctrl_c()));
    loop {
        tokio::select! {
            gauge = camera::next_gauge() => {
                // The name is the id, so all robots that see this gauge share one task and its outcome.
                let task = NewTask::at(gauge.x, gauge.y).named(&gauge.name).priority(Priority::High);
                let end = fleet.run_once(task.action("read", [("gauge", &*gauge.name)]).build()?);
                tokio::spawn(async move { println!("{}: {:?}", gauge.name, end.await.map(|end| end.phase)) });
            }
            () = stop_button::pressed() => {
                let halt = fleet.halt(Halt::of_site().why("stop button"));
                tokio::spawn(async move { println!("halt: {:?}", halt.await) });
                fleet.send_to_all("come and look").await?;
            }
            item = news.next() => match item {
                Ok(item) => println!("{item}"), // messages, halts, why a task waits, a lost majority
                Err(_) => return fleet.leave().await,
            },
            _ = &mut ctrl_c => return fleet.leave().await,
        }
    }
}
