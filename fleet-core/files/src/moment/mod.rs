//! Moments as people write them.

mod written;

use std::cell::Cell;

use jiff::civil::{Date, DateTime};
use jiff::fmt::strtime;
pub use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan};

/// Seconds since 1970 that somebody can mean: from the year 2001 to 5138. What is less may be a day number of a
/// spreadsheet, or a time from now; what is more is in milliseconds.
const MEANT: std::ops::Range<f64> = 1e9..1e11;
const YEAR: f64 = 31_556_952.0;
/// Day numbers of spreadsheets, from 2000 to 2100.
const DAYS: std::ops::Range<f64> = 36_526.0..73_051.0;

/// Where and when a file is read: its moments may be without a zone, or without a day.
#[derive(Clone, Debug)]
pub struct Calendar {
    zone: TimeZone,
    now: Timestamp,
    /// Whether a moment without a zone was read.
    assumed: Cell<bool>,
}

/// The time zone of this name, as `Europe/Berlin`; that of this machine if there is no name.
///
/// # Errors
/// If there is no such zone.
pub fn zone(name: Option<&str>) -> Result<TimeZone, String> {
    let unknown = |name| format!("there is no time zone '{name}': write one as Europe/Berlin");
    match name {
        Some(name) => TimeZone::get(name).map_err(|_| unknown(name)),
        None => Ok(TimeZone::system()),
    }
}

impl Calendar {
    /// Today in `zone`.
    pub fn today(zone: TimeZone) -> Self {
        Calendar::at(zone, Timestamp::now())
    }

    /// The day of `now` in `zone`.
    pub const fn at(zone: TimeZone, now: Timestamp) -> Self {
        let assumed = Cell::new(false);
        Calendar { zone, now, assumed }
    }

    /// What a person should know if a moment without a zone was read.
    pub fn remark(&self) -> Option<String> {
        let zone = self.assumed.get().then(|| self.zone());
        zone.map(|zone| format!("moments without a zone were read as those of {zone}"))
    }

    /// The name of the zone.
    pub fn zone(&self) -> &str {
        self.zone.iana_name().unwrap_or("this machine's time zone")
    }

    /// A moment for people to read, in this zone.
    pub fn show(&self, micros: i64) -> String {
        let moment =
            Timestamp::from_microsecond(micros).map(|moment| moment.to_zoned_datetime(self.zone.clone()));
        moment.map_or_else(
            |_| micros.to_string(),
            |at| at.strftime("%Y-%m-%d %H:%M:%S%:z").to_string(),
        )
    }

    /// The microseconds since 1970 of a moment that is written with or without its zone, or without its day.
    ///
    /// # Errors
    /// Says what to write.
    pub fn read(&self, text: &str) -> Result<i64, String> {
        if let Ok(moment) = text.parse::<Timestamp>() {
            return Ok(moment.as_microsecond());
        }
        let (at, offset) = self.civil(text)?;
        if let Some(offset) = offset {
            let in_utc = TimeZone::UTC
                .to_timestamp(at)
                .map_err(|error| error.to_string())?;
            return Ok(in_utc.as_microsecond() - offset * 1_000_000);
        }
        self.assumed.set(true);
        let zoned = self
            .zone
            .to_ambiguous_zoned_datetime(at)
            .unambiguous()
            .map_err(|_| {
                format!(
                    "'{text}' is there twice or never in {}, where clocks change: add the zone, as +01:00",
                    self.zone()
                )
            })?;
        Ok(zoned.timestamp().as_microsecond())
    }

    /// The spans of daily `hours` from yesterday on, in seconds since 1970. They follow changes of the clocks.
    ///
    /// ```
    /// use fleet_files::moment::{Calendar, zone};
    ///
    /// let calendar = Calendar::at(zone(Some("Europe/Berlin"))?, "2026-03-28T12:00Z".parse().unwrap());
    /// let nights = calendar.daily("22:00-05:00", 2)?;
    /// assert!(nights.iter().map(|[from, until]| (until - from) / 3600).eq([7, 6, 7]));
    /// # Ok::<(), String>(())
    /// ```
    ///
    /// # Errors
    /// Says what to write.
    pub fn daily(&self, hours: &str, days: i32) -> Result<Vec<[i64; 2]>, String> {
        let time = |text: &str| {
            strtime::parse("%H:%M", text.trim().replace("24:00", "00:00"))
                .ok()?
                .to_time()
                .ok()
        };
        let times = hours
            .split_once(['-', '\u{2013}'])
            .and_then(|(from, until)| time(from).zip(time(until)));
        let (from, until) =
            times.ok_or_else(|| format!("write the hours as 22:00-05:00, not '{hours:.64}'"))?;
        self.assumed.set(true);
        let today = self.now.to_zoned_datetime(self.zone.clone()).date();
        let second = |day: i32, time| {
            let at = today
                .checked_add(jiff::Span::new().try_days(day).ok()?)
                .ok()?
                .to_datetime(time);
            Some(
                self.zone
                    .to_ambiguous_zoned_datetime(at)
                    .compatible()
                    .ok()?
                    .timestamp()
                    .as_second(),
            )
        };
        let spans = (-1..days)
            .map_while(|day| Some([second(day, from)?, second(day + i32::from(until <= from), until)?]));
        Ok(spans.filter(|[from, until]| from < until).collect())
    }

    /// The day and time in `text`, and the seconds by which it says that they are ahead of UTC.
    fn civil(&self, text: &str) -> Result<(DateTime, Option<i64>), String> {
        let no_time = || format!("'{text:.64}' is a day: add the time, as 2026-12-18T14:00");
        let no_moment = || {
            format!(
                "'{text:.64}' is no moment: write it as 2026-12-18T14:00, or with its zone as 2026-12-18T14:00+01:00"
            )
        };
        if text.parse::<Date>().is_ok() && !text.contains(':') {
            return Err(no_time());
        }
        if let Ok(at) = text.parse::<DateTime>() {
            return Ok((at, None));
        }
        let written = written::read(text).ok_or_else(no_moment)?;
        let time = written.time.ok_or_else(no_time)?;
        let day = match written.days[..] {
            // `8:00-10:00` is rather a span than a time with its zone.
            [] if text.contains('-') => return Err(no_moment()),
            [] => self.now.to_zoned_datetime(self.zone.clone()).date(),
            [day] => day,
            _ => {
                let days: Vec<String> = written.days.iter().map(Date::to_string).collect();
                return Err(format!(
                    "'{text:.64}' can be on {}: write the day in that form",
                    days.join(" or ")
                ));
            }
        };
        let day = if written.is_end {
            day.tomorrow().map_err(|_| no_moment())?
        } else {
            day
        };
        Ok((day.to_datetime(time), written.offset))
    }
}

/// Checks that `seconds` since 1970 are a moment that somebody can mean.
///
/// # Errors
/// Says which year it would be, and what was probably meant.
pub fn check(seconds: f64) -> Result<(), String> {
    if MEANT.contains(&seconds) {
        return Ok(());
    }
    let meant = match seconds {
        days if DAYS.contains(&days) => {
            day_of_spreadsheet(days).map(|at| format!(" If it is a spreadsheet's date: {at}."))
        }
        millis if MEANT.contains(&(millis / 1e3)) => {
            Some(format!(" If it is in milliseconds: {}.", millis / 1e3))
        }
        _ => None,
    };
    let year = 1970.0 + (seconds / YEAR).floor();
    Err(format!(
        "{seconds} seconds since 1970 would be in the year {year}: write the moment as 2026-12-18T14:00.{}",
        meant.unwrap_or_default()
    ))
}

/// The moment that a spreadsheet has as a number of days.
fn day_of_spreadsheet(days: f64) -> Option<DateTime> {
    let seconds = (days * 86_400.0).round() as i64;
    Date::new(1899, 12, 30)
        .ok()?
        .at(0, 0, 0, 0)
        .checked_add(seconds.seconds())
        .ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    const TWO: i64 = 1_797_602_400_000_000; // 2026-12-18T14:00:00Z

    fn berlin() -> Calendar {
        let now = Timestamp::from_microsecond(TWO - 7_200_000_000).unwrap();
        Calendar::at(TimeZone::get("Europe/Berlin").unwrap(), now)
    }

    #[test]
    fn a_moment_is_read_in_each_way_that_can_mean_only_one() {
        for text in [
            "2026-12-18T14:00:00Z",
            "2026-12-18 14:00:00Z",
            "2026-12-18T19:30:00+05:30",
            "2026-12-18T09:00:00-0500",
            "2026-12-18T15:00",
            "2026-12-18 15:00:00",
            "18.12.2026 15:00",
            "2026/12/18 15:00",
            "15:00",
            "3:00 PM",
            "14:00Z",
            "18/12/2026 15:00",
            "12/18/2026 3:00:00 PM",
            "12/18/2026 3pm",
            "18-12-2026 15:00",
            "18.12.26 15:00",
            "18 Dec 2026 15:00",
            "18-Dec-26 15:00",
            "18. Dezember 2026, 15:00 Uhr",
            "December 18th, 2026 at 3:00 p.m.",
            "Fri, 18 Dec 2026 14:00:00 GMT",
            "18/12/2026 09:00 -05:00",
            "2026-12-18 14:00 UTC",
        ] {
            assert_eq!(berlin().read(text), Ok(TWO), "{text}");
        }
        assert_eq!(berlin().show(TWO), "2026-12-18 15:00:00+01:00");
    }

    #[test]
    fn what_can_mean_two_moments_is_refused() {
        for (text, cause) in [
            ("2026-12-18", "add the time"),
            ("01/02/2026 14:00", "2026-01-02 or 2026-02-01"),
            ("21/05/30 14:00", "2021-05-30 or 2030-05-21"),
            ("21 May 2030", "add the time"),
            ("31/02/2026 14:00", "is no moment"),
            ("Mon, 18 Dec 2026 14:00", "is no moment"),
            ("18 Dec 2026 14:00 CST", "is no moment"),
            ("8:00-10:00", "is no moment"),
            ("18.12.2026 08:00-10:00", "is no moment"),
            ("21 May 11.10am", "is no moment"),
            ("soon", "is no moment"),
            ("2026-10-25T02:30", "there twice"),
            ("2026-03-29T02:30", "there twice or never"),
        ] {
            let refused = berlin().read(text).unwrap_err();
            assert!(refused.contains(cause), "{text}: {refused}");
        }
        assert!(
            zone(Some("Europe/Berlino"))
                .unwrap_err()
                .contains("Europe/Berlino")
        );
    }

    #[test]
    fn numbers_that_nobody_means_are_refused() {
        assert_eq!(check(1_797_602_400.0), Ok(()));
        assert_eq!(check(4_102_444_800.0), Ok(()));
        for (seconds, cause) in [
            (900.0, "year 1970"),
            (46_374.75, "2026-12-18T18:00:00"),
            (1_797_602_400_000.0, "milliseconds: 1797602400."),
            (1_797_602_400_000.0, "year 58933"),
            (-5.0, "year 1969"),
        ] {
            let refused = check(seconds).unwrap_err();
            assert!(refused.contains(cause), "{refused}");
        }
    }
}
