//! What is printed.

use std::io;

use comfy_table::Table;
use comfy_table::presets::UTF8_HORIZONTAL_ONLY;
use fleet_live::run::{ResourceFigures, Results};

use super::args::Args;
use super::figures::{Figures, Group};
use super::pause::LongestPause;
use super::rollout::RolloutSummary;
use super::traffic::TrafficSummary;
use crate::report::{Fact, SummaryGroup};
use crate::run::{Summary, clock};
use crate::study;

/// All that the summary of a run has.
pub(super) struct Output<'a> {
    pub(super) summary: &'a Summary,
    pub(super) figures: Figures,
    pub(super) results: Results,
    pub(super) resources: Vec<ResourceFigures>,
    pub(super) rollout: Option<RolloutSummary>,
    pub(super) traffic: TrafficSummary,
    pub(super) longest_pause: Option<LongestPause>,
    pub(super) stranded_loads: usize,
}

impl Output<'_> {
    pub(super) fn print(&self, args: &Args) -> io::Result<()> {
        match (args.json, args.quiet) {
            (true, _) => study::print(&(self.json()? + "\n")),
            (false, true) => Ok(()),
            (false, false) => study::print(&self.text()),
        }
    }

    pub(super) fn json(&self) -> serde_json::Result<String> {
        #[derive(serde::Serialize)]
        struct Json<'a> {
            #[serde(flatten)]
            summary: &'a Summary,
            #[serde(flatten)]
            figures: &'a Figures,
            /// The number of robots whose battery was empty.
            ran_empty: usize,
            /// The number of unserved tasks for which no robot's *battery* (see `docs/src/traffic.md#charging`) is
            /// large enough.
            out_of_range: usize,
            /// The number of *stranded loads* (see `docs/src/live.md#recover-a-stranded-load`) that robots still
            /// carry at the end of the run.
            stranded_loads: usize,
            #[serde(skip_serializing_if = "<[_]>::is_empty")]
            resources: &'a [ResourceFigures],
            #[serde(skip_serializing_if = "Option::is_none")]
            rollout: Option<&'a RolloutSummary>,
            #[serde(flatten)]
            traffic: &'a TrafficSummary,
            longest_pause: Option<&'a LongestPause>,
        }

        serde_json::to_string_pretty(&Json {
            summary: self.summary,
            figures: &self.figures,
            ran_empty: self.results.ran_empty.unwrap_or(0),
            out_of_range: self.results.out_of_range,
            stranded_loads: self.stranded_loads,
            resources: &self.resources,
            rollout: self.rollout.as_ref(),
            traffic: &self.traffic,
            longest_pause: self.longest_pause.as_ref(),
        })
    }

    fn text(&self) -> String {
        let (summary, settings) = (self.summary, &self.summary.settings);
        let mut groups = self.results.rows();
        // Messages and computing time stay last.
        let mut effort = groups.pop();
        if let Some((effort, pause)) = effort.as_mut().zip(self.longest_pause.as_ref()) {
            effort.rows.push(pause.fact());
        }
        groups.extend(ResourceFigures::groups(&self.resources));
        groups.extend(self.rollout.as_ref().map(RolloutSummary::group));
        groups.extend(effort);
        self.traffic.add_rows(&mut groups);
        self.figures.lead(&mut groups);
        groups.splice(..0, self.traffic.overlaps());
        let pattern = match settings.pattern.as_str() {
            "none" => String::new(),
            pattern => format!("{pattern} pattern\n"),
        };
        let stranded = match self.stranded_loads {
            0 => String::new(),
            count => format!(
                "Stranded loads: {count}. Each takes up room on its robot until a person clears it.\n\
                 A scenario's `rescue` says how often a person comes.\n"
            ),
        };
        format!(
            "{}, seed {}: {} robots, {} simulated in {:.2} s\n{pattern}{} strategy, {}, {}, {} objective\n{}\n{stranded}{}",
            summary.scenario,
            summary.seed,
            summary.robots,
            clock(summary.duration),
            summary.wall,
            settings.strategy,
            settings.algorithm,
            settings.priority,
            settings.objective,
            table(&groups).trim_fmt(),
            String::from_iter(self.figures.unfinished_by_cause.iter().map(Group::line)),
        )
    }
}

/// One row a group, with a line for each of its facts.
fn table(groups: &[SummaryGroup]) -> Table {
    let mut table = Table::new();
    table.load_style(UTF8_HORIZONTAL_ONLY);
    for group in groups.iter().filter(|group| !group.rows.is_empty()) {
        let lines = |of: fn(&Fact) -> &str| group.rows.iter().map(of).collect::<Vec<_>>().join("\n");
        table.add_row([
            group.title.clone(),
            lines(|fact| &fact.label),
            lines(|fact| &fact.value),
        ]);
    }
    table
}
