//! Finds what a path or a written type stands for.

use std::collections::BTreeMap;

use super::items::{Crate, Declared, Name};
use super::tokens::{Tokens, generics, list, path, peek, take, until};

/// As much of a type as it takes to tell whose method is called. References and smart pointers are what they point to.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Type {
    Unknown,
    /// Of another crate.
    Foreign,
    /// Declared in this module of the crate.
    Own(usize, Name),
    /// An option, a result, a list, an iterator or a lock.
    Holder(Box<Type>),
    Map(Box<Type>, Box<Type>),
    Tuple(Vec<Type>),
    /// Its parameters, and its result.
    Closure(Vec<Type>, Box<Type>),
}

const POINTERS: &[&str] = &["Box", "Arc", "Rc", "Cow", "MutexGuard", "RefCell", "Reverse"];
const HOLDERS: &[&str] = &[
    "Option",
    "Result",
    "Vec",
    "VecDeque",
    "BTreeSet",
    "BinaryHeap",
    "Iterator",
    "IntoIterator",
    "DoubleEndedIterator",
    "ExactSizeIterator",
    "Mutex",
    "RwLock",
    "OnceLock",
    "Weak",
    "Receiver",
];

impl Type {
    pub(crate) fn held(self) -> Type {
        Type::Holder(Box::new(self))
    }

    /// What `for`, `?` or `Some(..)` takes out of it.
    pub(crate) fn item(&self) -> Type {
        match self {
            Type::Holder(item) => (**item).clone(),
            Type::Map(key, value) => Type::Tuple(vec![(**key).clone(), (**value).clone()]),
            _ => Type::Unknown,
        }
    }

    /// Fills what is unknown here from another view of the same type.
    pub(crate) fn or(self, other: Type) -> Type {
        match (self, other) {
            (Type::Unknown, other) => other,
            (Type::Holder(one), Type::Holder(other)) => one.or(*other).held(),
            (known, _) => known,
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Item {
    Module(usize),
    Type(usize, Name),
    Function(usize),
}

impl Item {
    pub(crate) fn module(self, code: &Crate) -> usize {
        match self {
            Item::Module(module) | Item::Type(module, _) => module,
            Item::Function(function) => code.functions[function].module,
        }
    }
}

/// A module and a function may have the same name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Space {
    Types,
    Values,
}

/// Imports may lead in a circle, through `*`. No real one is passed on more often than so.
const HOPS: usize = 6;

pub(crate) struct Names<'a> {
    pub(crate) code: &'a Crate,
    /// The type that each function belongs to.
    pub(crate) owners: Vec<Type>,
    /// The functions of types and traits, by name.
    pub(crate) methods: BTreeMap<Name, Vec<usize>>,
}

impl<'a> Names<'a> {
    pub(crate) fn new(code: &'a Crate) -> Self {
        let mut names = Names {
            code,
            owners: Vec::new(),
            methods: BTreeMap::new(),
        };
        for (number, function) in code.functions.iter().enumerate() {
            let owner = names.written(function.module, &Type::Unknown, function.owner);
            names.owners.push(owner);
            if !function.owner.is_empty() {
                names.methods.entry(function.name).or_default().push(number);
            }
        }
        names
    }

    /// What `path` means in `module`; none if it is not of this crate, or made by a macro.
    pub(crate) fn find(&self, module: usize, path: &[Name], space: Space) -> Option<Item> {
        self.follow(module, path, space, HOPS)
    }

    fn follow(&self, module: usize, path: &[Name], space: Space, hops: usize) -> Option<Item> {
        let (name, module) = match path.split_last()? {
            (name, []) => (*name, module),
            (name, before) => match self.follow(module, before, Space::Types, hops)? {
                Item::Module(module) => (*name, module),
                _ => return None,
            },
        };
        let here = &self.code.modules[module];
        let declared = match (space, name) {
            (Space::Values, _) => here.functions.get(name).copied().map(Item::Function),
            (_, "crate") => Some(Item::Module(0)),
            (_, "self") => Some(Item::Module(module)),
            (_, "super") => Some(Item::Module(here.parent)),
            _ if here.types.contains_key(name) => Some(Item::Type(module, name)),
            _ => here.children.get(name).copied().map(Item::Module),
        };
        declared.or_else(|| {
            let hops = hops.checked_sub(1)?;
            here.imports.iter().find_map(|(given, path)| match *given {
                "*" => self.follow(module, &[path, &[name][..]].concat(), space, hops),
                _ if *given == name => self.follow(module, path, space, hops),
                _ => None,
            })
        })
    }

    /// The type that is written so in `module`, where `Self` is `owner`.
    pub(crate) fn written(&self, module: usize, owner: &Type, mut tokens: Tokens) -> Type {
        while ["&", "&&", "'", "mut", "dyn", "impl"].contains(&peek(tokens)) {
            take(&mut tokens);
        }
        let one = |tokens: Tokens| self.written(module, owner, tokens);
        let all = |tokens: Tokens| list(tokens).into_iter().map(one).collect::<Vec<Type>>();
        match tokens.first() {
            Some(first) if first.text == "[" => return one(first.inner).held(),
            Some(first) if first.text == "(" && list(first.inner).len() == 1 => return one(first.inner),
            Some(first) if first.text == "(" => return Type::Tuple(all(first.inner)),
            Some(first) if first.is_name() => {}
            _ => return Type::Unknown,
        }
        let path = path(&mut tokens);
        let arguments = list(generics(&mut tokens));
        let mut arguments = arguments
            .into_iter()
            .filter(|argument| peek(argument) != "'")
            .map(|mut argument| {
                let before = until(&mut argument, &["="]);
                one(argument.get(1..).unwrap_or(before))
            });
        let mut argument = || arguments.next().unwrap_or(Type::Unknown);
        let name = path[path.len() - 1];
        match self.named(module, owner, &path) {
            // An alias such as `Result<T>` passes its argument on.
            Type::Holder(item) => item.or(argument()).held(),
            _ if name == "SortedSet" => argument().held(),
            _ if name == "SortedMap" => Type::Map(Box::new(argument()), Box::new(argument())),
            Type::Foreign if POINTERS.contains(&name) => argument(),
            Type::Foreign if HOLDERS.contains(&name) => argument().held(),
            Type::Foreign if name == "BTreeMap" => Type::Map(Box::new(argument()), Box::new(argument())),
            Type::Foreign if ["Fn", "FnMut", "FnOnce", "fn"].contains(&name) => {
                let parameters = all(take(&mut tokens).inner);
                Type::Closure(parameters, Box::new(one(tokens.get(1..).unwrap_or_default())))
            }
            named => named,
        }
    }

    /// The type with this path.
    pub(crate) fn named(&self, module: usize, owner: &Type, path: &[Name]) -> Type {
        match (self.find(module, path, Space::Types), path) {
            (Some(Item::Type(module, name)), _) => match self.code.modules[module].types[name] {
                Declared::Alias(tokens) => self.written(module, &Type::Unknown, tokens),
                Declared::Fields(_) => Type::Own(module, name),
            },
            (_, ["Self"]) => owner.clone(),
            // A parameter such as `T`, or `_`.
            (_, [name]) if name.len() == 1 => Type::Unknown,
            _ => Type::Foreign,
        }
    }

    /// The type of a field. For a struct, `variant` is empty.
    pub(crate) fn field(&self, of: &Type, variant: Name, field: &str) -> Type {
        let found = match of {
            Type::Own(module, name) => match &self.code.modules[*module].types[name] {
                Declared::Fields(fields) => fields
                    .get(&(variant, field.to_owned()))
                    .map(|tokens| self.written(*module, of, tokens)),
                Declared::Alias(_) => None,
            },
            Type::Tuple(parts) => field.parse().ok().and_then(|at: usize| parts.get(at).cloned()),
            Type::Foreign => Some(Type::Foreign),
            _ => None,
        };
        found.unwrap_or(Type::Unknown)
    }

    /// The function of a type of this crate. Its own comes before a trait's; of several `from` none is chosen.
    pub(crate) fn method(&self, of: &Type, name: &str) -> Option<usize> {
        let all = self.methods.get(name)?.iter().copied();
        let all = all.filter(|function| matches!(of, Type::Own(..)) && self.owners[*function] == *of);
        let (traits, own): (Vec<usize>, Vec<usize>) =
            all.partition(|function| self.code.functions[*function].is_for_trait);
        own.first()
            .or(traits.first().filter(|_| traits.len() == 1))
            .copied()
    }

    /// What a type of this crate derefs to.
    pub(crate) fn target(&self, of: &Type) -> Option<Type> {
        match self.signature(self.method(of, "deref")?) {
            Type::Closure(_, target) => Some(*target),
            _ => None,
        }
    }

    /// A constant's type, or a function as a closure.
    pub(crate) fn signature(&self, number: usize) -> Type {
        let function = &self.code.functions[number];
        let written = |tokens| self.written(function.module, &self.owners[number], tokens);
        if function.is_constant {
            return written(function.result);
        }
        let parameters = function.parameters.iter().map(|(_, tokens)| written(tokens));
        Type::Closure(parameters.collect(), Box::new(written(function.result)))
    }
}
