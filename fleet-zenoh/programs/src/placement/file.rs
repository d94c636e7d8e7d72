//! The keys of a site file, and their meaning for the solver.

use std::collections::BTreeMap;

use fleet_core::Invalid;
use fleet_core::placement::{Component, Flow, Link, Machine, Resources, Site, Tier};
use serde::Deserialize;

use super::service::{ManifestsTable, Service, check_name};
use crate::Wrong;

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct SiteFile {
    hardware: BTreeMap<String, Hardware>,
    pub machines: BTreeMap<String, Group>,
    links: Vec<Link>,
    pub components: BTreeMap<String, Component>,
    flows: Vec<Flow>,
    pub services: BTreeMap<String, Service>,
    pub manifests: Option<ManifestsTable>,
    /// The settings file of the programs.
    pub settings: toml::Table,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Hardware {
    tier: Tier,
    capacity: Resources,
    #[serde(rename = "about")]
    _about: Option<String>,
}

/// Equal machines.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Group {
    hardware: String,
    count: Option<u16>,
}

impl Group {
    pub(crate) fn members(&self, name: &str) -> Vec<String> {
        (1..=self.count.unwrap_or(1))
            .map(|k| format!("{name}-{k}"))
            .collect()
    }
}

impl SiteFile {
    pub(super) fn of(mut table: toml::Table) -> Result<Self, Wrong> {
        if let Some(version) = table
            .remove("version")
            .filter(|version| version.as_integer() != Some(1))
        {
            return Err(Wrong::new(
                "version",
                format_args!("this build reads version 1, not {version}"),
            ));
        }
        table
            .try_into()
            .map_err(|error| Wrong::new("", error.to_string().trim().replace('\n', " ")))
    }

    pub(super) fn site(&self) -> Result<Site, Wrong> {
        let mut site = Site::default();
        site.machines = self.machines()?;
        site.links = self.links()?;
        site.flows.clone_from(&self.flows);
        for (name, component) in &self.components {
            check_name("components", name)?;
            if component.replicas.is_some_and(|replicas| replicas > 0) {
                return Err(Wrong::new(
                    format!("components.{name}.replicas"),
                    "can only be 0: what robots share is a service",
                ));
            }
            site.components.insert(name.clone(), component.clone());
        }
        for (name, service) in &self.services {
            check_name("services", name)?;
            let field = format!("services.{name}");
            let component = service.component().map_err(|wrong| wrong.within(&field))?;
            if site.components.insert(name.clone(), component).is_some() {
                return Err(Wrong::new(field, "a component has the same name"));
            }
        }
        Ok(site)
    }

    /// Gives an error of the solver the key that the file uses.
    pub(super) fn locate(&self, invalid: Invalid) -> Wrong {
        let parts = invalid
            .field
            .strip_prefix("components.")
            .and_then(|rest| rest.split_once('.'));
        let field = match parts.filter(|(name, _)| self.services.contains_key(*name)) {
            Some((name, "replicas")) => format!("services.{name}.replicas"),
            Some((name, key)) => format!("services.{name}.placement.{key}"),
            None => invalid.field,
        };
        Wrong::new(field, invalid.problem)
    }

    fn machines(&self) -> Result<Vec<Machine>, Wrong> {
        let mut machines = Vec::new();
        for (name, group) in &self.machines {
            check_name("machines", name)?;
            let hardware = self.hardware.get(&group.hardware).ok_or_else(|| {
                let message = format!(
                    "{:?} is not among the classes {:?}",
                    group.hardware,
                    self.hardware.keys()
                );
                Wrong::new(format!("machines.{name}.hardware"), message)
            })?;
            machines.extend(
                group
                    .members(name)
                    .iter()
                    .map(|name| Machine::new(name, hardware.tier, hardware.capacity)),
            );
            if machines.len() > Site::MAX_ROBOTS + Site::MAX_SERVERS {
                let message = format!(
                    "a site has at most {} robots and {} servers",
                    Site::MAX_ROBOTS,
                    Site::MAX_SERVERS
                );
                return Err(Wrong::new("machines", message));
            }
        }
        Ok(machines)
    }

    /// One link for each pair of machines that the entries name.
    fn links(&self) -> Result<Vec<Link>, Wrong> {
        let members = |name: &String| {
            self.machines
                .get(name)
                .map_or_else(|| vec![name.clone()], |group| group.members(name))
        };
        let mut links = BTreeMap::new();
        for entry in &self.links {
            let [ones, others] = entry.between.each_ref().map(members);
            for (a, b) in ones
                .iter()
                .flat_map(|a| others.iter().map(move |b| (a, b)))
                .filter(|(a, b)| a != b)
            {
                let mut link = entry.clone();
                link.between = [a.clone(), b.clone()];
                links.insert((a.min(b).clone(), a.max(b).clone()), link);
                if links.len() > Site::MAX_LINKS {
                    return Err(Wrong::new(
                        "links",
                        format_args!("join more than {} pairs of machines", Site::MAX_LINKS),
                    ));
                }
            }
        }
        Ok(links.into_values().collect())
    }
}
