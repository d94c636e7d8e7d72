//! What the methods of the standard library's options, lists, iterators and maps take and give.

use super::names::Type;

/// The closure that the method `name` of `of` expects.
pub(crate) fn closure_of(of: &Type, name: &str) -> Type {
    let parameters = match (of, name) {
        (Type::Map(key, value), "retain") => vec![(**key).clone(), (**value).clone()],
        (_, "fold" | "try_fold") => vec![Type::Unknown, of.item()],
        (_, "map_err" | "or_else" | "unwrap_or_else" | "inspect_err") => Vec::new(),
        _ => vec![of.item(), of.item()],
    };
    Type::Closure(parameters, Box::new(Type::Unknown))
}

/// What the method `name` of `of` returns for arguments of these types.
pub(crate) fn result_of(of: Type, name: &str, mut arguments: Vec<Type>) -> Type {
    let last = match arguments.pop() {
        Some(Type::Closure(_, result)) => *result,
        other => other.unwrap_or(Type::Unknown),
    };
    match (of, name) {
        (of, "clone" | "to_owned" | "as_ref" | "as_mut" | "borrow" | "borrow_mut" | "to_mut") => of,
        (_, "then" | "then_some" | "map") => last.held(),
        (_, "and_then" | "filter_map" | "flat_map" | "find_map" | "map_while") => last.item().held(),
        (_, "map_or" | "map_or_else" | "fold") => last,
        (Type::Map(key, _), "keys" | "into_keys") => key.held(),
        (
            Type::Map(_, value),
            "get" | "get_mut" | "remove" | "insert" | "entry" | "values" | "values_mut" | "into_values",
        ) => value.held(),
        (of, "unwrap" | "expect" | "unwrap_or_default" | "or_default" | "swap_remove") => of.item(),
        (
            of,
            "unwrap_or" | "unwrap_or_else" | "or_insert" | "or_insert_with" | "get_or_insert"
            | "get_or_insert_with" | "get_or_init" | "insert",
        ) => of.item().or(last),
        (of, "flatten") => of.item().item().held(),
        (of, "enumerate") => Type::Tuple(vec![Type::Foreign, of.item()]).held(),
        (of, "zip") => Type::Tuple(vec![of.item(), last.item()]).held(),
        (of, "windows" | "chunks") => of.held(),
        (of, "partition" | "split_at" | "split_at_mut") => Type::Tuple(vec![of.clone(), of]),
        // Most others give some of the same items: `iter`, `filter`, `first`, `take`, `ok_or`.
        (of @ (Type::Holder(_) | Type::Map(..)), _) => of.item().held(),
        _ => Type::Unknown,
    }
}
