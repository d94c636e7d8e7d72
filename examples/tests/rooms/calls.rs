//! Finds the functions that a function calls, or passes on as values.
//!
//! The type before a `.` is followed through parameters, fields, results, patterns, closures and the common methods of
//! options, lists and maps. Where it is lost, nothing is guessed. Calls that the source does not spell (operators, `into`,
//! formatting) are not seen, nor is the code behind a `dyn` or a type parameter: the caller does not know its file.

use std::collections::BTreeSet;

use super::items::{Name, parameters};
use super::library::{closure_of, result_of};
use super::names::{Item, Names, Space, Type};
use super::tokens::{Token, Tokens, eat, generics, list, path, peek, prelude, take, until};

/// The functions of the crate that the function with this number calls.
pub(crate) fn called_by(names: &Names<'_>, number: usize) -> BTreeSet<usize> {
    let function = &names.code.functions[number];
    let owner = &names.owners[number];
    let mut reader = Reader {
        names,
        module: function.module,
        owner,
        variables: vec![("self", owner.clone())],
        called: BTreeSet::new(),
    };
    for (pattern, written) in &function.parameters {
        reader.bind(pattern, reader.written(written));
    }
    reader.block(function.body.unwrap_or_default());
    reader.called
}

struct Reader<'a> {
    names: &'a Names<'a>,
    module: usize,
    owner: &'a Type,
    /// Those in scope. A later one hides an earlier one.
    variables: Vec<(Name, Type)>,
    called: BTreeSet<usize>,
}

/// In the head of an `if`, a `match` or a loop, `{` begins the body and not a struct.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    Head,
    Elsewhere,
}

const OPERATORS: &[&str] = &[
    "+", "-", "*", "/", "%", "^", "&", "|", "<", ">", "=", "==", "!=", "<=", ">=", "&&", "||", "..", "..=",
];

impl Reader<'_> {
    fn written(&self, tokens: Tokens) -> Type {
        self.names.written(self.module, self.owner, tokens)
    }

    fn scoped(&mut self, read: impl FnOnce(&mut Self) -> Type) -> Type {
        let outer = self.variables.len();
        let result = read(self);
        self.variables.truncate(outer);
        result
    }

    /// Reads statements. Returns the type of the last one, unless a `;` follows it.
    fn block(&mut self, mut code: Tokens) -> Type {
        self.scoped(|this| {
            let mut last = Type::Unknown;
            while !code.is_empty() {
                let before = code.len();
                prelude(&mut code);
                last = match peek(code) {
                    // What follows such a statement is a new one, also if it begins with `(` or `*`.
                    "if" | "match" | "for" | "while" | "{" => this.operand(&mut code, Place::Elsewhere),
                    _ => this.expression(&mut code, Place::Elsewhere),
                };
                if code.len() == before {
                    take(&mut code);
                }
            }
            last
        })
    }

    /// Reads what stands between commas. `expected` gives the type of each, for the parameters of closures.
    fn arguments(&mut self, mut code: Tokens, expected: &dyn Fn(usize) -> Type) -> Vec<Type> {
        let mut types = Vec::new();
        while !code.is_empty() {
            eat(&mut code, "move");
            types.push(match peek(code) {
                "|" | "||" => self.closure(&mut code, expected(types.len())),
                _ => self.expression(&mut code, Place::Elsewhere),
            });
            self.block(take(&mut code).inner);
        }
        types
    }

    fn expression(&mut self, code: &mut Tokens, place: Place) -> Type {
        let first = self.chain(code, place);
        while OPERATORS.contains(&peek(code)) {
            take(code);
            // The rest of `+=` and `<<`.
            while ["=", "<", ">"].contains(&peek(code)) {
                take(code);
            }
            self.chain(code, place);
        }
        first
    }

    /// An operand, with the fields, calls and indices that follow it.
    fn chain(&mut self, code: &mut Tokens, place: Place) -> Type {
        while ["&", "&&", "*", "!", "-", "mut", "move", "async", "..", "..="].contains(&peek(code)) {
            take(code);
        }
        let mut value = self.operand(code, place);
        while ["?", "(", "[", ".", "as"].contains(&peek(code)) {
            let token = take(code);
            value = match (token.text, value) {
                ("?", value) => value.item(),
                ("(", function) => self.call(function, token.inner),
                ("[", value) => {
                    self.block(token.inner);
                    match value {
                        Type::Map(_, value) => *value,
                        list if token.inner.iter().any(|token| token.text.starts_with("..")) => list,
                        list => list.item(),
                    }
                }
                (".", value) => self.member(value, code),
                (_, _) => {
                    path(code);
                    Type::Foreign
                }
            };
        }
        value
    }

    fn call(&mut self, function: Type, arguments: Tokens) -> Type {
        let (parameters, result) = match function {
            Type::Closure(parameters, result) => (parameters, *result),
            // A variant or a tuple struct.
            own @ Type::Own(..) => (Vec::new(), own),
            _ => (Vec::new(), Type::Unknown),
        };
        self.arguments(arguments, &|at| {
            parameters.get(at).cloned().unwrap_or(Type::Unknown)
        });
        result
    }

    /// What follows a `.`.
    fn member(&mut self, of: Type, code: &mut Tokens) -> Type {
        let name = take(code).text;
        if eat(code, "::") {
            generics(code);
        }
        if name == "await" {
            return of;
        } else if peek(code) != "(" {
            return self.names.field(&of, "", name);
        }
        let arguments = take(code).inner;
        let target = || self.names.method(&self.names.target(&of)?, name);
        if let Some(method) = self.names.method(&of, name).or_else(target) {
            let method = self.function(method);
            return self.call(method, arguments);
        }
        let given = closure_of(&of, name);
        let arguments = self.arguments(arguments, &|_| given.clone());
        result_of(of, name, arguments)
    }

    fn function(&mut self, number: usize) -> Type {
        let function = &self.names.code.functions[number];
        if !function.is_constant && function.body.is_some() {
            self.called.insert(number);
        }
        self.names.signature(number)
    }

    fn operand(&mut self, code: &mut Tokens, place: Place) -> Type {
        match peek(code) {
            "" | "," | ";" => return Type::Unknown,
            "{" if place == Place::Head => return Type::Unknown,
            "|" | "||" => return self.closure(code, Type::Unknown),
            "if" | "while" | "for" | "match" | "let" | "fn" | "use" | "return" | "break" => {
                return self.keyword(code, place);
            }
            _ if code[0].is_name() => return self.named(code, place),
            _ => {}
        }
        let token = take(code);
        match token.text {
            "{" => self.block(token.inner),
            "(" => match self.arguments(token.inner, &|_| Type::Unknown) {
                mut one if one.len() == 1 => one.remove(0),
                parts => Type::Tuple(parts),
            },
            "[" => self.elements(token.inner),
            _ => Type::Foreign,
        }
    }

    fn elements(&mut self, code: Tokens) -> Type {
        let all = self.arguments(code, &|_| Type::Unknown);
        all.into_iter().next().unwrap_or(Type::Unknown).held()
    }

    fn keyword(&mut self, code: &mut Tokens, place: Place) -> Type {
        match take(code).text {
            "if" | "while" => {
                let then = self.scoped(|this| {
                    this.expression(code, Place::Head);
                    this.block(take(code).inner)
                });
                match eat(code, "else") {
                    true => then.or(self.operand(code, Place::Elsewhere)),
                    false => then,
                }
            }
            "for" => self.scoped(|this| {
                let pattern = until(code, &["in"]);
                take(code);
                let item = this.expression(code, Place::Head).item();
                this.bind(pattern, item);
                this.block(take(code).inner)
            }),
            "match" => {
                let value = self.expression(code, Place::Head);
                self.arms(take(code).inner, &value)
            }
            "let" => {
                let pattern = until(code, &[":", "=", ";"]);
                let mut value = self.written(until(code, &["=", ";"]).get(1..).unwrap_or_default());
                if eat(code, "=") {
                    // In a head, the condition after `&&` already sees the new variables.
                    value = value.or(match place {
                        Place::Head => self.chain(code, place),
                        Place::Elsewhere => self.expression(code, place),
                    });
                }
                if eat(code, "else") {
                    self.block(take(code).inner);
                }
                self.bind(pattern, value);
                Type::Unknown
            }
            "fn" => self.scoped(|this| {
                until(code, &["("]);
                for (pattern, written) in parameters(take(code).inner) {
                    this.bind(pattern, this.written(written));
                }
                until(code, &["{"]);
                this.block(take(code).inner)
            }),
            "use" => {
                until(code, &[";"]);
                Type::Unknown
            }
            _ => {
                self.expression(code, place);
                Type::Unknown
            }
        }
    }

    fn arms(&mut self, mut code: Tokens, value: &Type) -> Type {
        let mut result = Type::Unknown;
        while !code.is_empty() {
            result = result.or(self.scoped(|this| {
                prelude(&mut code);
                this.bind(until(&mut code, &["if", "=>"]), value.clone());
                if eat(&mut code, "if") {
                    this.expression(&mut code, Place::Elsewhere);
                }
                take(&mut code);
                match peek(code) {
                    "{" => this.block(take(&mut code).inner),
                    _ => this.expression(&mut code, Place::Elsewhere),
                }
            }));
            eat(&mut code, ",");
        }
        result
    }

    fn closure(&mut self, code: &mut Tokens, expected: Type) -> Type {
        let mut written = Vec::new();
        if take(code).text == "|" {
            written = parameters(until(code, &["|"]));
            take(code);
        }
        let mut given = match expected {
            Type::Closure(given, _) => given.into_iter(),
            _ => Vec::new().into_iter(),
        };
        let result = self.scoped(|this| {
            for (pattern, written) in written {
                this.bind(
                    pattern,
                    this.written(written).or(given.next().unwrap_or(Type::Unknown)),
                );
            }
            let result = match eat(code, "->") {
                true => this.written(until(code, &["{"])),
                false => Type::Unknown,
            };
            result.or(this.expression(code, Place::Elsewhere))
        });
        Type::Closure(Vec::new(), Box::new(result))
    }

    /// An operand that begins with a path.
    fn named(&mut self, code: &mut Tokens, place: Place) -> Type {
        let path = path(code);
        let (name, before) = path.split_last().unwrap();
        let is_type = name.starts_with(char::is_uppercase);
        match (*name, peek(code)) {
            (_, "!") => {
                take(code);
                let elements = self.elements(take(code).inner);
                return if *name == "vec" { elements } else { Type::Unknown };
            }
            // The name of a field, or of an argument of a macro.
            (_, ":" | "=") if before.is_empty() => return Type::Unknown,
            ("Some" | "Ok", "(") => return self.elements(take(code).inner),
            (_, "{") if is_type && place == Place::Elsewhere => {
                self.block(take(code).inner);
                return self.constructor(&path).0;
            }
            _ => {}
        }
        if let Some((_, value)) = self.variables.iter().rfind(|(known, _)| path == [*known]) {
            return value.clone();
        }
        if let Some(Item::Function(function)) = self.names.find(self.module, &path, Space::Values) {
            return self.function(function);
        }
        let owner = self.names.named(self.module, self.owner, before);
        if let Some(method) = self.names.method(&owner, name) {
            return self.function(method);
        }
        match (&path[..], peek(code)) {
            ([.., "mem", "take" | "replace"] | ["Box" | "Arc" | "Rc", "new" | "clone"], "(") => {
                self.elements(take(code).inner).item()
            }
            (["Mutex", "new"], "(") => self.elements(take(code).inner),
            _ if is_type => self.constructor(&path).0,
            // A function that is derived, such as `default`.
            _ => Type::Closure(
                Vec::new(),
                Box::new(if matches!(owner, Type::Own(..)) {
                    owner
                } else {
                    Type::Unknown
                }),
            ),
        }
    }

    /// The struct or the enum that `path` builds, and the variant.
    fn constructor(&self, path: &[Name]) -> (Type, Name) {
        let named = |path| self.names.named(self.module, self.owner, path);
        let (name, before) = path.split_last().unwrap();
        match (named(path), named(before)) {
            (own @ Type::Own(..), _) => (own, ""),
            (_, own @ Type::Own(..)) => (own, name),
            _ => (Type::Unknown, ""),
        }
    }

    /// Brings the variables of a pattern into scope.
    fn bind(&mut self, mut pattern: Tokens, value: Type) {
        while let Some(first) = pattern.first() {
            if !first.is_name() || ["ref", "mut"].contains(&first.text) {
                let token = take(&mut pattern);
                let parts = list(token.inner);
                for (at, part) in parts.iter().enumerate() {
                    let part_type = match token.text {
                        "[" => value.item(),
                        _ if parts.len() == 1 => value.clone(),
                        _ => self.names.field(&value, "", &at.to_string()),
                    };
                    self.bind(part, part_type);
                }
                continue;
            }
            match (&path(&mut pattern)[..], peek(pattern)) {
                (["Some" | "Ok"], "(") => self.bind(take(&mut pattern).inner, value.item()),
                (path, "(" | "{") => self.bind_fields(path, take(&mut pattern)),
                ([name], _) if !name.starts_with(char::is_uppercase) => {
                    self.variables.push((name, value.clone()))
                }
                _ => {}
            }
        }
    }

    fn bind_fields(&mut self, path: &[Name], fields: Token) {
        let (of, variant) = self.constructor(path);
        for (at, (before, after)) in parameters(fields.inner).into_iter().enumerate() {
            let field = match (fields.text, before.last()) {
                ("{", Some(name)) => name.text.to_owned(),
                _ => at.to_string(),
            };
            self.bind(
                if after.is_empty() { before } else { after },
                self.names.field(&of, variant, &field),
            );
        }
    }
}
