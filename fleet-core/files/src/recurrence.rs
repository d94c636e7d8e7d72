//! When rounds are due: a cron pattern in the site's time zone, without some days.

use std::ops::RangeInclusive;

use croner::Cron;
use croner::parser::{CronParser, FixedTimeRule};
pub use jiff::Timestamp;
use jiff::ToSpan;
use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;

/// Why a recurrence is not valid.
#[derive(Debug)]
#[non_exhaustive]
pub struct Error {
    /// The wrong argument: `when` or `except`.
    pub key: &'static str,
    /// What is wrong, and what to write.
    pub message: String,
}

impl Error {
    fn new(key: &'static str, message: impl ToString) -> Self {
        Error {
            key,
            message: message.to_string(),
        }
    }
}

/// The moments at which a round is due.
#[derive(Clone, Debug)]
pub struct Recurrence {
    cron: Cron,
    zone: TimeZone,
    except: Vec<RangeInclusive<Date>>,
}

impl Recurrence {
    /// Reads the cron pattern `when`, and the days or ranges of days that are excepted.
    ///
    /// # Errors
    /// If one of them is not valid, or no round is ever due.
    pub fn new(when: &str, except: &[String], zone: TimeZone) -> Result<Self, Error> {
        // So "30 2,14 * * *" runs once at night, also when clocks skip or repeat that hour.
        let parser = CronParser::builder()
            .fixed_time_rule(FixedTimeRule::NoWildcard)
            .build();
        let cron = parser.parse(&unwrapped(when)?).map_err(|error| {
            Error::new(
                "when",
                format_args!("is no cron pattern such as \"0 6 * * MON-FRI\": {error}"),
            )
        })?;
        let except = except.iter().map(|text| {
            let message = format!("has '{text}': write 2026-12-24, or 2026-12-24..2027-01-01");
            days(text).ok_or_else(|| Error::new("except", message))
        });
        let recurrence = Recurrence {
            cron,
            zone,
            except: except.collect::<Result<_, _>>()?,
        };
        match recurrence.next(Timestamp::UNIX_EPOCH) {
            Some(_) => Ok(recurrence),
            None => Err(Error::new("when", "names a day that never comes")),
        }
    }

    /// Returns the last round at or before `at`.
    pub fn latest(&self, at: Timestamp) -> Option<Timestamp> {
        let mut at = Timestamp::from_second(at.as_second())
            .ok()?
            .to_zoned_datetime(self.zone.clone());
        loop {
            let found = self.cron.find_previous_occurrence(&at, true).ok()?;
            let Some(days) = self.exception(found.date()) else {
                return Some(found.timestamp());
            };
            let start = self.midnight(*days.start())?.min(found.timestamp());
            at = start
                .checked_sub(1.second())
                .ok()?
                .to_zoned_datetime(self.zone.clone());
        }
    }

    /// Returns the first round after `at`.
    pub fn next(&self, at: Timestamp) -> Option<Timestamp> {
        let mut at = Timestamp::from_second(at.as_second())
            .ok()?
            .to_zoned_datetime(self.zone.clone());
        loop {
            let found = self.cron.find_next_occurrence(&at, false).ok()?;
            let Some(days) = self.exception(found.date()) else {
                return Some(found.timestamp());
            };
            let end = self
                .midnight(days.end().tomorrow().ok()?)?
                .checked_sub(1.second())
                .ok()?;
            at = end.max(found.timestamp()).to_zoned_datetime(self.zone.clone());
        }
    }

    fn exception(&self, day: Date) -> Option<&RangeInclusive<Date>> {
        self.except.iter().find(|days| days.contains(&day))
    }

    fn midnight(&self, day: Date) -> Option<Timestamp> {
        self.zone.to_timestamp(day.to_datetime(Time::MIN)).ok()
    }
}

/// A field of a pattern: what it counts, its first value, how many values it has, and their names.
struct Field(&'static str, usize, usize, &'static str);

const FIELDS: [Field; 7] = [
    Field("seconds", 0, 60, ""),
    Field("minutes", 0, 60, ""),
    Field("hours", 0, 24, ""),
    Field("days", 1, 31, ""),
    Field("months", 1, 12, "JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC"),
    Field("weekdays", 0, 7, "SUN MON TUE WED THU FRI SAT"),
    Field("years", 1, 9999, ""),
];

/// Returns the pattern with lists in the place of ranges that pass the end of their field, as `22-2` does. Checks its steps.
fn unwrapped(when: &str) -> Result<String, Error> {
    let texts: Vec<&str> = when.split_whitespace().collect();
    if !(5..=FIELDS.len()).contains(&texts.len()) {
        return Ok(when.to_owned());
    }
    let fields = FIELDS.iter().skip(usize::from(texts.len() == 5));
    let lists = texts.iter().zip(fields).map(|(text, field)| {
        let parts: Result<Vec<_>, _> = text.split(',').map(|part| field.unwrapped(part)).collect();
        Ok(parts?.join(","))
    });
    Ok(lists.collect::<Result<Vec<_>, Error>>()?.join(" "))
}

impl Field {
    fn unwrapped(&self, part: &str) -> Result<String, Error> {
        let Field(unit, first, count, names) = *self;
        let (range, step) = part.split_once('/').unwrap_or((part, "1"));
        let number = |text: &str| text.parse::<usize>().ok().filter(|_| !text.starts_with('+'));
        if step
            .split('#')
            .next()
            .and_then(number)
            .is_some_and(|step| step > count)
        {
            let message = format_args!(
                "has the step {step} in '{part}', but that field has only {count} {unit} and then begins anew: \
                 list the times, if need be in several rounds"
            );
            return Err(Error::new("when", message));
        }
        let value = |text: &str| {
            let named = names
                .split_whitespace()
                .position(|name| name.eq_ignore_ascii_case(text));
            // Sunday is also 7.
            let last = first + count - usize::from(unit != "weekdays");
            named
                .map(|k| first + k)
                .or(number(text))
                .filter(|value| (first..=last).contains(value))
        };
        let ends = range
            .split_once('-')
            .and_then(|(from, to)| value(from).zip(value(to)));
        Ok(match (ends, number(step)) {
            // Years do not begin anew, and where a step lands in the next month depends on the month.
            (Some((from, to)), Some(step @ 1..))
                if from > to && unit != "years" && (unit != "days" || step == 1) =>
            {
                let values = (from..=to + count)
                    .step_by(step)
                    .map(|value| (value - first) % count + first);
                values
                    .map(|value| value.to_string())
                    .collect::<Vec<_>>()
                    .join(",")
            }
            _ => part.to_owned(),
        })
    }
}

fn days(text: &str) -> Option<RangeInclusive<Date>> {
    let (first, last) = text.split_once("..").unwrap_or((text, text));
    Some(first.trim().parse().ok()?..=last.trim().parse().ok()?).filter(|days| !days.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The next three rounds in Berlin, in UTC. An orchestrator, which looks back, must find the same ones.
    fn rounds(when: &str, except: &[String], from: &str) -> Vec<String> {
        let recurrence = Recurrence::new(when, except, TimeZone::get("Europe/Berlin").unwrap()).unwrap();
        let next = |at: &Timestamp| recurrence.next(*at);
        let rounds: Vec<_> = std::iter::successors(next(&from.parse().unwrap()), next)
            .take(3)
            .collect();
        for pair in rounds.windows(2) {
            for second in (pair[0].as_second()..pair[1].as_second()).step_by(599) {
                let at = Timestamp::from_second(second).unwrap();
                assert_eq!(recurrence.latest(at), Some(pair[0]), "at {at}");
            }
        }
        rounds.iter().map(|at| at.to_string()[5..16].to_owned()).collect()
    }

    #[test]
    fn a_round_runs_once_in_the_nights_when_clocks_change() {
        assert_eq!(
            rounds("30 2 * * *", &[], "2027-03-27T00:00Z"),
            ["03-27T01:30", "03-28T01:00", "03-29T00:30"]
        );
        assert_eq!(
            rounds("30 2,14 * * *", &[], "2027-10-30T12:00Z"),
            ["10-30T12:30", "10-31T00:30", "10-31T13:30"]
        );
    }

    #[test]
    fn a_range_goes_on_past_the_end_of_its_field() {
        assert_eq!(
            rounds("0 22-2 * * *", &[], "2027-01-04T23:30Z"),
            ["01-05T00:00", "01-05T01:00", "01-05T21:00"]
        );
        for (when, meant) in [
            ("0 22-4/3 * * *", "0 22,1,4 * * *"),
            (
                "58-1 0 0 30-2 nov-FEB FRI-MON",
                "58,59,0,1 0 0 30,31,1,2 11,12,1,2 5,6,0,1",
            ),
            ("0 6 * * 7-2", "0 6 * * 0,1,2"),
            ("*/60 */24 * * MON-FRI", "*/60 */24 * * MON-FRI"),
        ] {
            assert_eq!(unwrapped(when).unwrap(), meant);
        }
    }

    #[test]
    fn a_step_that_is_larger_than_its_field_is_refused() {
        for (when, field) in [
            ("*/61 * * * * *", "60 seconds"),
            ("*/90 * * * *", "60 minutes"),
            ("5,0-59/90 * * * *", "60 minutes"),
            ("0 */36 * * *", "24 hours"),
            ("0 0 */45 * *", "31 days"),
            ("0 0 1 */18 *", "12 months"),
            ("0 0 * * */14", "7 weekdays"),
        ] {
            let refused = Recurrence::new(when, &[], TimeZone::UTC).unwrap_err();
            assert!(refused.message.contains(field), "{when}: {refused:?}");
        }
    }

    #[test]
    fn exceptions_are_whole_days_of_the_site() {
        let except = ["2026-12-24..2026-12-27".to_owned(), "2026-12-29".to_owned()];
        assert_eq!(
            rounds("0 0 * * *", &except, "2026-12-22T12:00Z"),
            ["12-22T23:00", "12-27T23:00", "12-29T23:00"]
        );
    }
}
