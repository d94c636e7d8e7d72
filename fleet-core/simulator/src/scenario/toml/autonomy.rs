//! What a fleet does by itself, and over which link: `[succession]`, `[cut_off]` and `network.bit_rate`.

use fleet_core::orders::Rights;
use fleet_core::sim::Sim;
use fleet_core::{CutOff, NodeId, Succession};

use super::document::Document;
use super::keys::File;
use super::names::Names;
use super::values;
use crate::readers::{Origin, ReadError};
use crate::scenario::{Scenario, Wrong};

/// Frames that wait at a node for a link with a bit rate, unless the file says otherwise.
const QUEUE: usize = 32;

#[derive(Clone, Default)]
pub(super) struct Autonomy {
    keeps_witnesses: bool,
    succession: Succession,
    cut_off: CutOff,
    /// Bits a second, and the length of the queues.
    link: Option<(Origin, f64, usize)>,
}

impl Autonomy {
    pub(super) fn read(
        file: &File,
        first: &[NodeId],
        names: &Names<'_>,
        document: &Document<'_>,
    ) -> Result<Self, Wrong> {
        let (table, mut succession) = (&file.succession, Succession::default());
        if table.require_founding {
            return Err(Wrong::new(
                "succession.require_founding",
                "is for real robots: a simulated fleet is always new, so leave it out",
            ));
        }
        if let Some(after) = table.after {
            succession = succession.after(values::seconds("succession.after", after)?);
        }
        if let Some(among) = &table.among {
            let robot = |name: &String| names.robot("succession.among", name).map(|robot| robot.node());
            let named = among.iter().map(robot).collect::<Result<Vec<_>, _>>()?;
            succession = succession.among(first.iter().copied().chain(named));
        }
        let network = file.network.as_ref();
        let (rate, queue) = network.map_or((None, None), |keys| (keys.bit_rate, keys.queue));
        if rate.is_none() && queue.is_some() {
            return Err(Wrong::new("network.queue", "needs network.bit_rate"));
        }
        let link = rate.map(|rate| (document.origin("network.bit_rate"), rate, queue.unwrap_or(QUEUE)));
        Ok(Autonomy {
            keeps_witnesses: !table.enabled,
            succession,
            cut_off: file.cut_off,
            link,
        })
    }

    pub(super) fn start(self, scenario: &Scenario, sim: &mut Sim) -> Result<(), ReadError> {
        let wrong = |error| Origin::file(&scenario.name).wrong(error);
        let deployment = &scenario.deployment;
        let has_successors =
            deployment.servers.is_empty() && scenario.robots.len() > deployment.config.witnesses.len();
        if has_successors && !self.keeps_witnesses {
            sim.manage_witnesses(&self.succession).map_err(wrong)?;
        }
        if self.cut_off != CutOff::default() {
            sim.set_autonomy(self.cut_off, &Rights::all()).map_err(wrong)?;
        }
        match self.link {
            Some((origin, rate, queue)) => sim.set_bit_rate(rate, queue).map_err(|error| origin.wrong(error)),
            None => Ok(()),
        }
    }
}
