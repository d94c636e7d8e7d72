//! Splits Rust source into tokens, without comments and without the text of literals.

/// A word, a sign, or what stands between a pair of brackets.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Token {
    /// The opening bracket for a group, `"` for a string or a character, and `'` for a lifetime.
    pub(crate) text: &'static str,
    pub(crate) inner: Tokens,
}

/// Tokens live as long as the test does, so that nothing that holds them needs a lifetime.
pub(crate) type Tokens = &'static [Token];

const LONG_SIGNS: &[&str] = &["::", "->", "=>", "..=", "..", "||", "&&", "==", "!=", "<=", ">="];

impl Token {
    pub(crate) fn is_name(&self) -> bool {
        self.text.starts_with(|c: char| c.is_alphabetic() || c == '_')
    }
}

pub(crate) fn tokens(source: &str) -> Tokens {
    group(&mut &*source.to_owned().leak())
}

/// Takes the tokens up to the bracket that closes the group.
fn group(rest: &mut &'static str) -> Tokens {
    let mut tokens = Vec::new();
    loop {
        *rest = rest.trim_ascii_start();
        if let Some(length) = comment(rest) {
            *rest = &rest[length..];
            continue;
        }
        let (text, length) = token(rest);
        *rest = &rest[length..];
        let inner = match text {
            "" | ")" | "]" | "}" => return tokens.leak(),
            "(" | "[" | "{" => group(rest),
            _ => &[],
        };
        tokens.push(Token { text, inner });
    }
}

/// The length of the comment with which `text` begins.
fn comment(text: &str) -> Option<usize> {
    match text.as_bytes() {
        [b'/', b'/', ..] => text.find('\n').or(Some(text.len())),
        [b'/', b'*', ..] => text.find("*/").map(|end| end + 2),
        _ => None,
    }
}

/// The first token of `text`, and how long it is there.
fn token(text: &'static str) -> (&'static str, usize) {
    let word = |text: &str| {
        text.find(|c: char| !c.is_alphanumeric() && c != '_')
            .unwrap_or(text.len())
    };
    let length = match text.as_bytes() {
        [] => 0,
        [b'"', ..] | [b'\'', b'\\', ..] => return ("\"", quoted(text)),
        [b'\'', ..] if text.chars().nth(2) == Some('\'') => return ("\"", quoted(text)),
        [b'\'', ..] => return ("'", 1 + word(&text[1..])),
        [b'r', b'"' | b'#', ..] | [b'b', b'r', b'"' | b'#', ..] if raw(text).is_some() => {
            return ("\"", raw(text).unwrap());
        }
        _ => match word(text) {
            0 => LONG_SIGNS
                .iter()
                .find(|sign| text.starts_with(**sign))
                .map_or(1, |sign| sign.len()),
            length => length,
        },
    };
    (&text[..length], length)
}

/// The length of a string or a character, with its quotes.
fn quoted(text: &str) -> usize {
    let bytes = text.as_bytes();
    let mut at = 1;
    while bytes[at] != bytes[0] {
        at += if bytes[at] == b'\\' { 2 } else { 1 };
    }
    at + 1
}

/// The length of a raw string; none for a raw name such as `r#type`.
fn raw(text: &str) -> Option<usize> {
    let fenced = text.trim_start_matches(['b', 'r']);
    let opened = fenced.trim_start_matches('#');
    let end = format!("\"{}", &fenced[..fenced.len() - opened.len()]);
    let content = opened.strip_prefix('"')?;
    Some(text.len() - content.len() + content.find(&end)? + end.len())
}

/// The text of the first token; empty if there is none.
pub(crate) fn peek(tokens: Tokens) -> &'static str {
    tokens.first().map_or("", |token| token.text)
}

/// Takes the first token; an empty one if there is none.
pub(crate) fn take(tokens: &mut Tokens) -> Token {
    tokens
        .split_off_first()
        .copied()
        .unwrap_or(Token { text: "", inner: &[] })
}

/// Takes the first token if it is `text`.
pub(crate) fn eat(tokens: &mut Tokens, text: &str) -> bool {
    peek(tokens) == text && !take(tokens).text.is_empty()
}

/// Takes the tokens before the first of `ends` that is not between `<` and `>`. For types and patterns.
pub(crate) fn until(tokens: &mut Tokens, ends: &[&str]) -> Tokens {
    let mut depth = 0;
    let end = tokens.iter().position(|token| {
        let is_end = depth <= 0 && ends.contains(&token.text);
        depth += i32::from(token.text == "<") - i32::from(token.text == ">");
        is_end
    });
    let (before, rest) = tokens.split_at(end.unwrap_or(tokens.len()));
    *tokens = rest;
    before
}

/// Takes `<..>` if it comes next, and returns what is inside.
pub(crate) fn generics(tokens: &mut Tokens) -> Tokens {
    if !eat(tokens, "<") {
        return &[];
    }
    let inside = until(tokens, &[">"]);
    take(tokens);
    inside
}

/// Takes a path such as `a::B::<T>::c`, and returns its names.
pub(crate) fn path(tokens: &mut Tokens) -> Vec<&'static str> {
    let mut names = vec![take(tokens).text];
    while eat(tokens, "::") {
        match peek(tokens) {
            "<" => drop(generics(tokens)),
            _ => names.push(take(tokens).text),
        }
    }
    names
}

/// The types, fields or patterns between commas, without their attributes and `pub`.
pub(crate) fn list(mut tokens: Tokens) -> Vec<Tokens> {
    let mut parts = Vec::new();
    while !tokens.is_empty() {
        prelude(&mut tokens);
        parts.push(until(&mut tokens, &[","]));
        take(&mut tokens);
    }
    parts
}

/// Takes attributes and `pub`. Returns whether what follows is only for tests.
pub(crate) fn prelude(tokens: &mut Tokens) -> bool {
    let mut is_test = false;
    while eat(tokens, "#") {
        eat(tokens, "!");
        if let [Token { text: "cfg", .. }, condition] = take(tokens).inner {
            is_test |= match condition.inner {
                [Token { text: "all", .. }, all] => all.inner.iter().any(|token| token.text == "test"),
                one => peek(one) == "test",
            };
        }
    }
    let is_scope = |token: &Token| token.text == "(" && ["crate", "super", "in"].contains(&peek(token.inner));
    if eat(tokens, "pub") && tokens.first().is_some_and(is_scope) {
        take(tokens);
    }
    is_test
}
