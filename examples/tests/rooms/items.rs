//! Reads what a crate declares: modules, imports, types and functions. Code for tests is left out.

use std::collections::BTreeMap;

use super::tokens::{Token, Tokens, eat, generics, list, path, peek, prelude, take, tokens, until};

pub(crate) type Name = &'static str;

#[derive(Default)]
pub(crate) struct Crate {
    /// The first one is the root.
    pub(crate) modules: Vec<Module>,
    pub(crate) functions: Vec<Function>,
}

#[derive(Default)]
pub(crate) struct Module {
    /// From the folder of the sources: `node/part.rs`.
    pub(crate) file: String,
    pub(crate) parent: usize,
    pub(crate) children: BTreeMap<Name, usize>,
    /// The name that each import gives, or `*`, and its path. Imports inside functions count for the whole module.
    pub(crate) imports: Vec<(Name, Vec<Name>)>,
    /// All other paths that begin with `crate` or `super`.
    pub(crate) paths: Vec<Vec<Name>>,
    pub(crate) types: BTreeMap<Name, Declared>,
    /// The functions that belong to no type.
    pub(crate) functions: BTreeMap<Name, usize>,
}

pub(crate) enum Declared {
    /// A struct, an enum or a trait. The types of its fields, by variant (empty for a struct) and name or number.
    Fields(BTreeMap<(Name, String), Tokens>),
    Alias(Tokens),
}

/// A function, or a constant: its value may name functions too.
pub(crate) struct Function {
    pub(crate) module: usize,
    /// The type of the `impl`, or the trait; empty for a free function.
    pub(crate) owner: Tokens,
    pub(crate) name: Name,
    pub(crate) is_constant: bool,
    /// Whether it stands in an `impl Trait for`.
    pub(crate) is_for_trait: bool,
    /// Patterns and types, without `self`.
    pub(crate) parameters: Vec<(Tokens, Tokens)>,
    pub(crate) result: Tokens,
    /// None for a method that a trait only asks for.
    pub(crate) body: Option<Tokens>,
}

/// Gives the text of a file, if there is such a file.
pub(crate) type Files<'a> = &'a dyn Fn(&str) -> Option<String>;

impl Crate {
    /// Reads the file `root`, and the modules below it.
    pub(crate) fn read(root: &str, files: Files<'_>) -> Crate {
        let mut read = Crate::default();
        let source = files(root).unwrap_or_else(|| panic!("there is no {root}"));
        read.module(root.to_owned(), "", 0, tokens(&source), files);
        read
    }

    fn module(&mut self, file: String, folder: &str, parent: usize, code: Tokens, files: Files<'_>) -> usize {
        let module = self.modules.len();
        self.modules.push(Module {
            file,
            parent,
            ..Module::default()
        });
        self.items(module, folder, &[], code, files);
        module
    }

    fn items(&mut self, module: usize, folder: &str, owner: Tokens, mut code: Tokens, files: Files<'_>) {
        while !code.is_empty() {
            let is_test = prelude(&mut code);
            let mut item = next_item(&mut code);
            if is_test {
                continue;
            }
            let whole = item;
            match take(&mut item).text {
                "mod" => {
                    self.child(module, folder, item, files);
                    continue;
                }
                kind @ ("impl" | "trait") => {
                    generics(&mut item);
                    let mut owner = until(&mut item, &["for", "where", "{"]);
                    if kind == "trait" {
                        self.modules[module]
                            .types
                            .insert(peek(owner), Declared::Fields(BTreeMap::new()));
                    }
                    let is_for_trait = eat(&mut item, "for");
                    if is_for_trait {
                        owner = until(&mut item, &["where", "{"]);
                    }
                    let (body, head) = whole.split_last().unwrap();
                    self.modules[module].note_paths(head);
                    let first = self.functions.len();
                    self.items(module, folder, owner, body.inner, files);
                    for function in &mut self.functions[first..] {
                        function.is_for_trait = is_for_trait;
                    }
                    continue;
                }
                kind @ ("struct" | "enum" | "type") if owner.is_empty() => {
                    self.modules[module]
                        .types
                        .insert(peek(item), declared(kind, item));
                }
                kind @ ("fn" | "const" | "static") => {
                    let function = function(module, owner, kind != "fn", item);
                    if owner.is_empty() {
                        self.modules[module]
                            .functions
                            .insert(function.name, self.functions.len());
                    }
                    self.functions.push(function);
                }
                _ => {}
            }
            self.modules[module].note_paths(whole);
        }
    }

    /// Reads `name;` or `name { .. }`.
    fn child(&mut self, parent: usize, folder: &str, item: Tokens, files: Files<'_>) {
        let name = peek(item);
        let (file, code) = match item[1].text {
            "{" => (self.modules[parent].file.clone(), item[1].inner),
            _ => [format!("{folder}{name}.rs"), format!("{folder}{name}/mod.rs")]
                .into_iter()
                .find_map(|file| files(&file).map(|source| (file, tokens(&source))))
                .unwrap_or_else(|| panic!("the module {folder}{name} has no file of its name")),
        };
        let child = self.module(file, &format!("{folder}{name}/"), parent, code, files);
        self.modules[parent].children.insert(name, child);
    }
}

impl Module {
    fn note_paths(&mut self, mut code: Tokens) {
        while !code.is_empty() {
            match peek(code) {
                "use" if peek(&code[1..]) != "<" => self.import(Vec::new(), &until(&mut code, &[";"])[1..]),
                "crate" | "super" => self.paths.push(path(&mut code)),
                _ => self.note_paths(take(&mut code).inner),
            }
        }
    }

    fn import(&mut self, mut path: Vec<Name>, mut tree: Tokens) {
        loop {
            let token = take(&mut tree);
            let name = match token.text {
                "{" => {
                    return list(token.inner)
                        .into_iter()
                        .for_each(|tree| self.import(path.clone(), tree));
                }
                "*" => "*",
                "as" => peek(tree),
                "" => path[path.len() - 1],
                "::" => continue,
                "self" if !path.is_empty() => continue,
                name => {
                    path.push(name);
                    continue;
                }
            };
            return self.imports.push((name, path));
        }
    }
}

/// Takes one item, from its keyword to its `;` or its body.
fn next_item(code: &mut Tokens) -> Tokens {
    while matches!(peek(code), "async" | "unsafe") || (peek(code) == "const" && peek(&code[1..]) == "fn") {
        take(code);
    }
    let ends_with_body = !["use", "const", "static", "type"].contains(&peek(code));
    let is_last = |token: &Token| token.text == ";" || (ends_with_body && token.text == "{");
    let (item, rest) = code.split_at(code.iter().position(is_last).map_or(code.len(), |last| last + 1));
    *code = rest;
    item
}

fn declared(kind: &str, mut item: Tokens) -> Declared {
    take(&mut item);
    generics(&mut item);
    if kind == "type" {
        return Declared::Alias(&item[1..]);
    }
    let body = item.iter().rfind(|token| ["{", "("].contains(&token.text));
    let variants = match (kind, body) {
        ("enum", Some(body)) => list(body.inner)
            .into_iter()
            .map(|one| (peek(one), one.get(1)))
            .collect(),
        _ => vec![("", body)],
    };
    let mut fields = BTreeMap::new();
    for (variant, body) in variants {
        let Some(body) = body else { continue };
        for (number, field) in list(body.inner).into_iter().enumerate() {
            match body.text {
                "{" => fields.insert((variant, peek(field).to_owned()), &field[2..]),
                _ => fields.insert((variant, number.to_string()), field),
            };
        }
    }
    Declared::Fields(fields)
}

fn function(module: usize, owner: Tokens, is_constant: bool, mut item: Tokens) -> Function {
    let name = take(&mut item).text;
    generics(&mut item);
    let mut parameters = match is_constant {
        true => Vec::new(),
        false => parameters(take(&mut item).inner),
    };
    let is_self = |(pattern, _): &(Tokens, Tokens)| pattern.iter().any(|token| token.text == "self");
    let has_self = parameters.first().is_some_and(is_self);
    parameters.drain(..usize::from(has_self));
    let has_result = eat(&mut item, "->") || eat(&mut item, ":");
    let result = until(&mut item, &["where", "{", ";", "="]);
    let body = match is_constant {
        true => item.get(1..),
        false => item.last().filter(|last| last.text == "{").map(|last| last.inner),
    };
    Function {
        module,
        owner,
        name,
        is_constant,
        is_for_trait: false,
        parameters,
        result: if has_result { result } else { &[] },
        body,
    }
}

/// The patterns and types of a function's or a closure's parameters. A type that is not written is empty.
pub(crate) fn parameters(tokens: Tokens) -> Vec<(Tokens, Tokens)> {
    let split = |mut one: Tokens| (until(&mut one, &[":"]), one.get(1..).unwrap_or_default());
    list(tokens).into_iter().map(split).collect()
}
