//! The reader of calls and imports, on crates of a few lines.

use super::graph::Graph;

/// A crate of these files. If none is `lib.rs`, one is made that declares them all.
fn read(files: &[(&str, &str)]) -> Graph {
    let modules = files
        .iter()
        .map(|(file, _)| format!("mod {};", file.trim_end_matches(".rs")));
    let root: String = modules.collect();
    Graph::read("lib.rs", &|name| {
        let found = files.iter().find(|(file, _)| *file == name);
        let root = (name == "lib.rs").then(|| root.clone());
        found.map(|(_, source)| (*source).to_owned()).or(root)
    })
}

const DOOR: &str = "
    pub struct Door;
    impl Door {
        pub const FRONT: Door = Door;
        pub fn new() -> Self { Door }
        pub fn open(&self) {}
        pub fn len(&self) -> usize { 1 }
    }
    pub fn knock() {}";

const HALL: &str = "
    use crate::door::Door;
    pub type Doors = Vec<Door>;
    pub enum Way { Through(Door), Beside { door: Box<Door> }, Round }
    pub struct Hall<'a> {
        pub(crate) front: &'a mut Door,
        #[allow(unused)]
        pub back: Option<Door>,
        pub all: Doors,
        pub named: BTreeMap<String, (u32, Door)>,
        pub shared: Arc<Mutex<Door>>,
    }
    pub struct Frame(Door);
    impl Deref for Frame { type Target = Door; fn deref(&self) -> &Door { &self.0 } }
    impl Hall<'_> {
        pub fn find(&self) -> Result<&Door, Error> { Err(Error) }
        pub fn visit<R>(&self, count: u32, act: impl FnOnce(u32, &Door) -> R) {}
        pub fn open(&self) {}
    }";

/// What a function with this body calls in `door.rs`.
fn called(body: &str) -> String {
    let user = format!(
        "use crate::door::{{self, Door, knock as rap}}; use super::hall::*;
         fn user(hall: &Hall<'_>, way: Way, names: Vec<String>) {{ {body} }}"
    );
    read(&[("door.rs", DOOR), ("hall.rs", HALL), ("user.rs", &user)]).called("user.rs", "door.rs")
}

#[test]
fn a_method_is_found_by_the_type_before_the_dot() {
    for body in [
        "hall.front.open();",
        "let one = &hall.front; one.open()",
        "let one: Door = unknown(); one.open()",
        "Door::FRONT.open()",
        "Frame(unknown).open()",
        "hall.find()?.open()",
        "hall.all[0].open()",
        "hall.shared.lock().unwrap().open()",
        "if let Some(one) = &hall.back && one.open() {}",
        "let Some(one) = hall.back.as_ref() else { return }; one.open()",
        "for (k, one) in hall.all.iter().enumerate() { one.open() }",
        "for (_, (_, one)) in &hall.named { one.open() }",
        "hall.named.get(name).map(|entry| &entry.1).is_some_and(|one| one.open())",
        "hall.visit(1, |_, one| one.open())",
        "hall.all.iter().for_each(Door::open)",
        "match way { Way::Round => {} Way::Through(one) if one.open() => 1, _ => 2 }",
        "match way { Way::Beside { door: one } => one.open(), _ => {} }",
        "let Hall { front, .. } = hall; front.open()",
        "let one = if a < b { &hall.front } else { other }; one.open()",
        "if a { b } (x, y) = (1, hall.front.open());",
        "println!(\"{}\", hall.front.open());",
        "Thing { size: 1 << 2, done: hall.front.open() }",
        "let quote = '\"'; let raw = r#\"\"(\"#; 'outer: loop { hall.front.open() }",
    ] {
        assert_eq!(called(body), "open", "{body}");
    }
    assert_eq!(called("Door::new().open()"), "new, open");
}

#[test]
fn a_function_is_found_by_its_path() {
    for body in [
        "rap()",
        "door::knock()",
        "crate::door::knock::<u8>()",
        "spawn(rap)",
        "use door::knock; knock()",
    ] {
        assert_eq!(called(body), "knock", "{body}");
    }
}

#[test]
fn what_only_has_the_same_name_is_no_call() {
    for body in [
        "hall.open()",
        "names.len() + hall.all.len()",
        "File::open(path)?.len()",
        "let rap = || 1; rap()",
        "Thing { rap: 1 }",
        "let one = &hall.front; { let one = hall; one.open() }",
        "let one = hall; { let one = &hall.front; } one.open()",
        "// rap()\n /* rap() */ \"rap()\"",
    ] {
        assert_eq!(called(body), "", "{body}");
    }
}

#[test]
fn files_that_share_one_type_make_a_circle() {
    let circles = |back: &str| {
        let graph = read(&[
            ("lib.rs", "mod robot;"),
            (
                "robot/mod.rs",
                "mod work; struct Robot; impl Robot { fn step(&self) { self.work() } fn tell(&self) {} }",
            ),
            (
                "robot/work.rs",
                &format!("impl super::Robot {{ fn work(&self) {{}} {back} }}"),
            ),
        ]);
        let pairs = graph.circles().into_iter();
        pairs.map(|(a, b)| format!("{a} {b}")).collect::<Vec<_>>()
    };
    assert_eq!(
        circles("fn end(&self) { self.tell() }"),
        ["robot/mod.rs robot/work.rs"]
    );
    assert_eq!(
        circles("const fn end() { Self::tell(x) }"),
        ["robot/mod.rs robot/work.rs"]
    );
    assert!(circles("fn end(&self) { self.work() }").is_empty());
    assert!(circles("#[cfg(test)] fn end(&self) { self.tell() }").is_empty());
}

#[test]
fn a_method_of_the_type_comes_before_that_of_a_trait() {
    let graph = read(&[
        (
            "a.rs",
            "impl Opens for crate::door::Door { fn open(&self) {} fn shut(&self) {} }",
        ),
        ("door.rs", DOOR),
        (
            "user.rs",
            "fn user(door: crate::door::Door) { door.open(); door.shut() }",
        ),
    ]);
    assert_eq!(graph.called("user.rs", "door.rs"), "open");
    assert_eq!(graph.called("user.rs", "a.rs"), "shut");
}

#[test]
fn every_way_to_name_a_higher_layer_is_found() {
    let against = |low: &str, layers: &[&str]| {
        let high = "pub struct High; impl crate::low::Low { pub fn rise(&self) {} }";
        let low = format!("pub struct Low; {low}");
        let files = [
            ("lib.rs", "mod low; mod high; pub use high::High;"),
            ("low.rs", &low),
            ("high/mod.rs", high),
        ];
        read(&files).against(layers)
    };
    for low in [
        "use crate::high::High;",
        "use crate::{low, high::{self, *}};",
        "use crate::High;",
        "use super::high as other;",
        "struct Holds(Vec<crate::high::MadeByAMacro>);",
        "impl From<super::High> for Low {}",
        "fn f() { use crate::high::High; }",
        "fn f(low: Low) { low.rise() }",
    ] {
        assert_eq!(
            against(low, &["low", "high"]),
            ["low.rs: uses high/mod.rs, of a higher layer"],
            "{low}"
        );
        assert!(against(low, &["low high"]).is_empty(), "{low}");
    }
    assert!(against("#[cfg(test)] mod tests { use crate::High; }", &["low", "high"]).is_empty());
    assert_eq!(
        against("", &["low", "hi"]),
        ["high/mod.rs: put its module in a layer"]
    );
}
