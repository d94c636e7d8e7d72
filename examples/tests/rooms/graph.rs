//! Which file of a crate calls which, and which imports which.

use std::collections::{BTreeMap, BTreeSet};

use super::calls::called_by;
use super::items::{Crate, Files};
use super::names::{Names, Space};

pub(crate) struct Graph {
    pub(crate) files: BTreeSet<String>,
    /// The names of the functions that the first file calls in the second.
    pub(crate) calls: BTreeMap<(String, String), BTreeSet<&'static str>>,
    /// The first file names the module of the second, or something that is declared there.
    pub(crate) imports: BTreeSet<(String, String)>,
}

impl Graph {
    pub(crate) fn read(root: &str, files: Files<'_>) -> Graph {
        let code = Crate::read(root, files);
        let names = Names::new(&code);
        let file = |module: usize| code.modules[module].file.clone();
        let mut calls = BTreeMap::<_, BTreeSet<_>>::new();
        for (number, caller) in code.functions.iter().enumerate() {
            for called in called_by(&names, number) {
                let called = &code.functions[called];
                calls
                    .entry((file(caller.module), file(called.module)))
                    .or_default()
                    .insert(called.name);
            }
        }
        calls.retain(|(from, to), _| from != to);
        let mut imports = BTreeSet::new();
        for (number, module) in code.modules.iter().enumerate() {
            for path in module.imports.iter().map(|(_, path)| path).chain(&module.paths) {
                // `super::sibling` only passes through the parent.
                let first = if path.len() > 1 && path[0] == "super" {
                    2
                } else {
                    1
                };
                let starts = (first..=path.len()).map(|length| &path[..length]);
                let found = starts.flat_map(|start| {
                    [Space::Types, Space::Values].map(|space| names.find(number, start, space))
                });
                imports.extend(
                    found
                        .flatten()
                        .map(|item| (file(number), file(item.module(&code)))),
                );
            }
        }
        Graph {
            files: (0..code.modules.len()).map(file).collect(),
            calls,
            imports,
        }
    }

    /// The pairs of files that call each other, each once and in the order of the alphabet.
    pub(crate) fn circles(&self) -> Vec<(&str, &str)> {
        let both = self
            .calls
            .keys()
            .filter(|(a, b)| a < b && self.calls.contains_key(&(b.clone(), a.clone())));
        both.map(|(a, b)| (a.as_str(), b.as_str())).collect()
    }

    /// The functions that `from` calls in `to`, as text.
    pub(crate) fn called(&self, from: &str, to: &str) -> String {
        let names = self
            .calls
            .get(&(from.to_owned(), to.to_owned()))
            .into_iter()
            .flatten();
        names.copied().collect::<Vec<_>>().join(", ")
    }

    /// What breaks these layers: lines of paths of modules, the lowest first. The root of the crate is in none.
    pub(crate) fn against(&self, layers: &[&str]) -> Vec<String> {
        let layer = |file: &str| {
            let module = format!("{}/", file.trim_end_matches(".rs"));
            let listed = layers
                .iter()
                .enumerate()
                .flat_map(|(layer, line)| line.split_whitespace().map(move |name| (name, layer)));
            let around = listed.filter(|(name, _)| module.starts_with(&format!("{name}/")));
            around.max_by_key(|(name, _)| name.len()).map(|(_, layer)| layer)
        };
        let unlisted = self
            .files
            .iter()
            .filter(|file| *file != "lib.rs" && layer(file).is_none());
        let mut findings: BTreeSet<String> = unlisted
            .map(|file| format!("{file}: put its module in a layer"))
            .collect();
        for (from, to) in self.imports.iter().chain(self.calls.keys()) {
            if layer(from).zip(layer(to)).is_some_and(|(own, other)| own < other) {
                findings.insert(format!("{from}: uses {to}, of a higher layer"));
            }
        }
        findings.into_iter().collect()
    }
}
