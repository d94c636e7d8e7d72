//! The JSON Schemas of requests and answers, from their types.

use schemars::generate::SchemaSettings;
use schemars::transform::{RecursiveTransform, Transform};
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde_json::{Map, Value};

/// Collects the schemas that operations refer to.
pub(super) struct Schemas {
    requests: SchemaGenerator,
    answers: SchemaGenerator,
}

impl Schemas {
    pub(super) fn new() -> Self {
        let settings = SchemaSettings::draft2020_12()
            .with(|settings| settings.definitions_path = "/components/schemas".into());
        Schemas {
            requests: settings.clone().for_deserialize().into_generator(),
            answers: settings.for_serialize().into_generator(),
        }
    }

    pub(super) fn request<T: JsonSchema>(&mut self) -> Value {
        self.requests.subschema_for::<T>().to_value()
    }

    pub(super) fn answer<T: JsonSchema>(&mut self) -> Value {
        self.answers.subschema_for::<T>().to_value()
    }

    /// The schema of the parameters in a URL. None of them can be null.
    pub(super) fn query<T: JsonSchema>() -> Value {
        let mut schema = tidy(T::json_schema(&mut SchemaGenerator::default()).to_value(), true);
        for parameter in schema
            .get_mut("properties")
            .and_then(Value::as_object_mut)
            .into_iter()
            .flat_map(Map::values_mut)
        {
            if parameter["type"].is_array() {
                parameter["type"] = parameter["type"][0].take();
            }
        }
        schema["additionalProperties"] = false.into();
        schema
    }

    /// Returns all schemas by their names.
    pub(super) fn into_named(mut self) -> Map<String, Value> {
        let named = |generator: &mut SchemaGenerator, is_request| {
            let all = generator.take_definitions(true).into_iter();
            all.map(move |(name, schema)| (name, tidy(schema, is_request)))
        };
        let requests = named(&mut self.requests, true);
        named(&mut self.answers, false).chain(requests).collect()
    }
}

/// Takes out what only Rust means. The orchestrators refuse unknown keys in a request.
fn tidy(schema: Value, is_request: bool) -> Value {
    let mut schema = Schema::try_from(schema).unwrap_or_default();
    let each = |schema: &mut Schema| {
        let Some(schema) = schema.as_object_mut() else {
            return;
        };
        // A default of Rust, such as an empty name, is seldom a value that the fleet takes.
        schema.remove("default");
        if let Some(Value::String(text)) = schema.get_mut("description") {
            *text = plain(text);
        }
        if is_request && schema.contains_key("properties") {
            schema.insert("additionalProperties".to_owned(), false.into());
        }
    };
    RecursiveTransform(each).transform(&mut schema);
    schema.to_value()
}

/// The first paragraph of a doc comment, on one line and without its links.
fn plain(doc: &str) -> String {
    let mut text = doc.split("\n\n").next().unwrap_or_default().replace('\n', " ");
    while let Some((before, rest)) = text.split_once("](") {
        text = format!(
            "{before}]{}",
            rest.split_once(')').map_or(rest, |(_, after)| after)
        );
    }
    text.replace("[`", "`").replace("`]", "`")
}
