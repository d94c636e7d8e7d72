//! Days and times in the forms of many countries.

use jiff::civil::{Date, Time};

/// The names of each month in English, German, French and Spanish. Three letters or more stand for one.
const MONTHS: [&str; 12] = [
    "january januar jänner janvier enero",
    "february februar février febrero",
    "march märz mrz mars marzo",
    "april avril abril",
    "may mai mayo",
    "june juni juin junio",
    "july juli juillet julio",
    "august août agosto",
    "september septembre septiembre",
    "october oktober octobre octubre",
    "november novembre noviembre",
    "december dezember décembre diciembre",
];
const WEEKDAYS: &str = "monday tuesday wednesday thursday friday saturday sunday";
/// Words that say nothing, as in `21st of May at 14:00`.
const FILLERS: [&str; 10] = ["st", "nd", "rd", "th", "of", "at", "t", "de", "um", "à"];

/// What a text says of a moment.
pub(super) struct Written {
    /// The days that it can mean; none if it has only a time.
    pub(super) days: Vec<Date>,
    pub(super) time: Option<Time>,
    /// Whether the time is 24:00, the end of the day.
    pub(super) is_end: bool,
    /// Seconds ahead of UTC.
    pub(super) offset: Option<i64>,
}

pub(super) fn read(text: &str) -> Option<Written> {
    let text = crate::text::narrow(text)
        .to_lowercase()
        .replace("a.m.", "am")
        .replace("p.m.", "pm");
    let text = text.trim();
    let is_digit = |c: char| c.is_ascii_digit();
    let hours_end = text.find(':').or_else(|| {
        let hours = text.strip_suffix("am").or_else(|| text.strip_suffix("pm"))?;
        Some(hours.trim_end().len())
    });
    let Some(hours_end) = hours_end else {
        return Some(Written {
            days: days(text)?,
            time: None,
            is_end: false,
            offset: None,
        });
    };
    let (day, rest) = text.split_at(text[..hours_end].trim_end_matches(is_digit).len());
    let after = rest.trim_start_matches(|c| is_digit(c) || c == ':' || c == '.');
    // `8:00-10:00` is rather a span than a time with its zone, and `11.10am` has no year.
    let is_span = after.trim_start_matches(['a', 'p', 'm']).starts_with('-');
    if is_span || day.strip_suffix('.').is_some_and(|day| day.ends_with(is_digit)) {
        return None;
    }
    let mut clock = rest[..rest.len() - after.len()].splitn(3, ':');
    let hour: u8 = clock.next()?.parse().ok()?;
    let (minute, second) = (clock.next().unwrap_or("00"), clock.next().unwrap_or("00"));
    let after = after.trim_start();
    let (hour, zone) = match (after.strip_prefix("am"), after.strip_prefix("pm")) {
        (Some(zone), _) if hour <= 12 => (hour % 12, zone),
        (_, Some(zone)) if hour > 0 => (if hour < 12 { hour + 12 } else { hour }, zone),
        _ => (hour, after.trim_start_matches("uhr")),
    };
    let is_end = (hour, minute, second) == (24, "00", "00");
    let hour = if is_end { 0 } else { hour };
    Some(Written {
        days: if ["", "t"].contains(&day) {
            Vec::new()
        } else {
            days(day)?
        },
        time: Some(format!("{hour:02}:{minute}:{second}").parse().ok()?),
        is_end,
        offset: match zone.trim() {
            "" => None,
            zone => Some(offset(zone)?),
        },
    })
}

/// Reads `utc`, `+01:00` or `gmt+1`. Names such as CST stand for several zones.
fn offset(zone: &str) -> Option<i64> {
    let rest = ["utc", "gmt", "z"]
        .iter()
        .find_map(|name| zone.strip_prefix(name));
    let rest = rest.unwrap_or(zone).trim_start();
    if rest.is_empty() {
        return Some(0);
    }
    let (sign, digits) = rest
        .strip_prefix('+')
        .map(|digits| (1, digits))
        .or(rest.strip_prefix('-').map(|digits| (-1, digits)))?;
    let (hours, minutes) = match digits.split_once(':') {
        Some(both) => both,
        None if digits.len() == 4 => digits.split_at_checked(2)?,
        None => (digits, "0"),
    };
    let (hours, minutes) = (hours.parse::<u8>().ok()?, minutes.parse::<u8>().ok()?);
    // No zone is further behind: `8:00-16:00` is a span.
    let most = if sign < 0 { 12 } else { 14 };
    (hours <= most && minutes < 60).then(|| sign * (i64::from(hours) * 3600 + i64::from(minutes) * 60))
}

/// The days that `text` can mean, if there are any.
fn days(text: &str) -> Option<Vec<Date>> {
    let is_short_for = |word: &str, names: &str| {
        word.chars().count() >= 3 && names.split(' ').any(|name| name.starts_with(word))
    };
    let (mut month, mut weekday) = (None, None);
    for word in text.split(|c: char| !c.is_alphabetic()) {
        let mut months = (1..).zip(MONTHS).filter(|(_, names)| is_short_for(word, names));
        match (months.next(), months.next()) {
            (Some((number, _)), None) if month.is_none() => month = Some(format!("{number}")),
            _ if is_short_for(word, WEEKDAYS) => weekday = Some(word),
            _ if word.is_empty() || FILLERS.contains(&word) || ["年", "月", "日"].contains(&word) => {}
            _ => return None,
        }
    }
    let numbers: Vec<&str> = text
        .split(|c: char| !c.is_ascii_digit())
        .filter(|digits| !digits.is_empty())
        .collect();
    let mut days: Vec<Date> = match (month.as_deref(), &numbers[..]) {
        (Some(month), &[year, day]) if year.len() == 4 => vec![date(year, month, day)],
        (Some(month), &[day, year]) => vec![date(year, month, day)],
        (None, &[year, month, day]) if year.len() == 4 || text.contains('年') => {
            vec![date(year, month, day)]
        }
        // With points the day comes first everywhere. With slashes it does not.
        (None, &[a, b, c]) if text.contains('.') => vec![date(c, b, a).or_else(|| date(c, a, b))],
        (None, &[a, b, c]) => vec![date(c, b, a), date(c, a, b), date(a, b, c)],
        _ => return None,
    }
    .into_iter()
    .flatten()
    .filter(|day| weekday.is_none_or(|name| day.strftime("%A").to_string().to_lowercase().starts_with(name)))
    .collect();
    days.sort();
    days.dedup();
    (!days.is_empty()).then_some(days)
}

fn date(year: &str, month: &str, day: &str) -> Option<Date> {
    let century = if year.len() == 2 { "20" } else { "" };
    let text = format!("{century}{year}-{month:0>2}-{day:0>2}");
    text.parse().ok().filter(|_| text.len() == "2026-12-18".len())
}
