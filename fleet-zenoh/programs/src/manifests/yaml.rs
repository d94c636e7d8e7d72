//! Writes JSON values as YAML. Each text is quoted unless all versions of YAML read it as text.

use serde_json::Value;

/// One document for each value. Keys without content are left out.
pub(super) fn documents(values: &[Value]) -> String {
    let documents: Vec<String> = values
        .iter()
        .map(|value| lines(value).join("\n") + "\n")
        .collect();
    documents.join("---\n")
}

fn lines(value: &Value) -> Vec<String> {
    match value {
        Value::Null => Vec::new(),
        Value::String(text) => vec![scalar(text)],
        Value::Array(items) => items
            .iter()
            .flat_map(|item| indented("- ", lines(item)))
            .collect(),
        Value::Object(fields) if fields.is_empty() => vec!["{}".to_owned()],
        Value::Object(fields) => fields
            .iter()
            .flat_map(|(key, value)| field(&scalar(key), value))
            .collect(),
        other => vec![other.to_string()],
    }
}

fn field(key: &str, value: &Value) -> Vec<String> {
    let is_block = value.is_array() || value.as_object().is_some_and(|fields| !fields.is_empty());
    match lines(value) {
        lines if lines.is_empty() => lines,
        lines if is_block => [format!("{key}:")]
            .into_iter()
            .chain(indented("  ", lines))
            .collect(),
        lines => vec![format!("{key}: {}", lines[0])],
    }
}

fn indented(first: &str, lines: Vec<String>) -> impl Iterator<Item = String> {
    let prefixes = [first].into_iter().chain(std::iter::repeat("  "));
    prefixes
        .zip(lines)
        .map(|(prefix, line)| format!("{prefix}{line}"))
}

fn scalar(text: &str) -> String {
    const SPECIAL: [&str; 9] = ["y", "n", "yes", "no", "on", "off", "true", "false", "null"];
    let is_plain = text.starts_with(|c: char| c.is_ascii_alphabetic() || c == '/')
        && text
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || "-_./".contains(c))
        && !SPECIAL.iter().any(|word| word.eq_ignore_ascii_case(text));
    if is_plain {
        return text.to_owned();
    }
    let escaped = text.chars().map(|c| match c {
        '"' | '\\' => format!("\\{c}"),
        ' '..='~' => c.to_string(),
        _ => format!("\\U{:08x}", u32::from(c)),
    });
    format!("\"{}\"", escaped.collect::<String>())
}

/// Kubernetes and Compose both put variables into commands and environments, unless the `$` is doubled.
pub(super) fn literal(text: &str) -> String {
    text.replace('$', "$$")
}
