//! What a link carries, whatever happens to it and to those who use it.

#[allow(dead_code)]
#[path = "../../tests/loopback/relay.rs"]
mod relay;

use std::env;
use std::future::poll_fn;
use std::pin::pin;
use std::task::Poll;
use std::time::{Duration, Instant};

use relay::Relay;
use tokio::time::timeout;
use zenoh_link_commons::LinkUnicast;

use crate::ends::{Authority, LONG, Listener, connect, linked, runtime};

const MESSAGE: usize = 1_000_000;
/// Tasks that write to each end, and as many that read from it.
const WRITERS: u8 = 3;
/// The number of a writer's last message.
const LAST: u32 = u32::MAX;

/// Who writes it and the how manieth it is, and then one byte again and again that follows from both.
fn message(writer: u8, number: u32) -> Vec<u8> {
    let mut message = vec![writer ^ number as u8; MESSAGE];
    message[0] = writer;
    message[1..5].copy_from_slice(&number.to_le_bytes());
    message
}

#[track_caller]
fn read(bytes: &[u8]) -> (u8, u32) {
    let (writer, number) = (bytes[0], u32::from_le_bytes(bytes[1..5].try_into().unwrap()));
    assert!(
        bytes[5..].iter().all(|byte| *byte == writer ^ number as u8),
        "message {number} is damaged"
    );
    (writer, number)
}

async fn write_until(end: Instant, link: LinkUnicast, writer: u8) -> u32 {
    let mut number = 0;
    while Instant::now() < end {
        link.write_all(&message(writer, number), None).await.unwrap();
        number += 1;
    }
    link.write_all(&message(writer, LAST), None).await.unwrap();
    number
}

/// Reads until a writer says that it has ended.
async fn read_all(link: LinkUnicast) -> Vec<(u8, u32)> {
    let (mut bytes, mut all) = (vec![0; MESSAGE], Vec::new());
    loop {
        link.read_exact(&mut bytes, None).await.unwrap();
        match read(&bytes) {
            (_, LAST) => return all,
            one => all.push(one),
        }
    }
}

/// `TRAFFIC_SECONDS` says for how long.
#[test]
fn many_tasks_read_and_write_one_link_at_full_speed_in_both_directions() {
    let seconds = env::var("TRAFFIC_SECONDS").map_or(3, |seconds| seconds.parse().unwrap());
    runtime().block_on(async {
        let links = linked(&Vec::new()).await;
        let end = Instant::now() + Duration::from_secs(seconds);
        let (mut writing, mut reading) = (Vec::new(), Vec::new());
        for (near, far) in [(&links[0], &links[1]), (&links[1], &links[0])] {
            writing.push(
                (0..WRITERS)
                    .map(|k| tokio::spawn(write_until(end, near.clone(), k)))
                    .collect::<Vec<_>>(),
            );
            reading.push(
                (0..WRITERS)
                    .map(|_| tokio::spawn(read_all(far.clone())))
                    .collect::<Vec<_>>(),
            );
        }
        let judge = async {
            for (writing, reading) in writing.into_iter().zip(reading) {
                let (mut written, mut read) = (Vec::new(), Vec::new());
                for (writer, task) in (0..).zip(writing) {
                    written.extend((0..task.await.unwrap()).map(|number| (writer, number)));
                }
                for task in reading {
                    read.extend(task.await.unwrap());
                }
                read.sort_unstable();
                assert!(
                    read == written,
                    "{} were written, and {} read",
                    written.len(),
                    read.len()
                );
                println!("{} messages of 1 MB in one direction", read.len());
            }
        };
        timeout(Duration::from_secs(seconds) + LONG, judge)
            .await
            .expect("all that is written arrives");
    });
}

/// Polls a future so many times, and then drops it.
async fn polled<F: Future>(times: u32, future: F) -> Option<F::Output> {
    let (mut future, mut left) = (pin!(future), times);
    poll_fn(|cx| match future.as_mut().poll(cx) {
        Poll::Ready(output) => Poll::Ready(Some(output)),
        Poll::Pending if left <= 1 => Poll::Ready(None),
        Poll::Pending => {
            left -= 1;
            Poll::Pending
        }
    })
    .await
}

#[test]
fn nothing_is_lost_or_repeated_when_reads_and_writes_are_dropped() {
    const MESSAGES: u32 = 300;
    let small = ["so_sndbuf", "so_rcvbuf"].map(|buffer| (buffer, "16384".to_owned()));
    runtime().block_on(async {
        let [near, far] = linked(&small.to_vec()).await;
        // The watchdog fails the writes of an end that has not read for three seconds, and a busy machine needs longer.
        let reader = near.clone();
        tokio::spawn(async move { reader.read(&mut [0], None).await });
        let writing = tokio::spawn(async move {
            let mut written = Vec::new();
            for number in 0..MESSAGES {
                let message = message(0, number);
                if let Some(result) = polled(1 + number % 7, near.write_all(&message, None)).await {
                    result.unwrap();
                    written.push(number);
                }
            }
            near.write_all(&message(0, LAST), None).await.unwrap();
            written
        });
        let (mut bytes, mut read_numbers) = (vec![0; MESSAGE], Vec::new());
        let (mut filled, mut tries, mut dropped) = (0, 0, 0);
        loop {
            // Pieces of several sizes, each read again from its beginning when the future was dropped.
            tries += 1;
            let piece = (MESSAGE - filled).min(1 + filled % 70_000);
            match polled(
                1 + tries % 5,
                far.read_exact(&mut bytes[filled..filled + piece], None),
            )
            .await
            {
                Some(result) => {
                    result.unwrap();
                    filled += piece;
                }
                None => {
                    dropped += 1;
                    bytes[filled..filled + piece].fill(0xee);
                }
            }
            if filled == MESSAGE {
                filled = 0;
                match read(&bytes) {
                    (_, LAST) => break,
                    (_, number) => read_numbers.push(number),
                }
            }
        }
        let written = writing.await.unwrap();
        assert!(
            read_numbers.is_sorted_by(|one, next| one < next),
            "{read_numbers:?}"
        );
        assert!(written.iter().all(|number| read_numbers.contains(number)));
        assert!(
            read_numbers.len() > written.len(),
            "no write was dropped half-way"
        );
        assert!(dropped > 100, "only {dropped} reads were dropped");
    });
}

#[test]
fn a_cut_ends_both_directions_at_both_ends() {
    runtime().block_on(async {
        let authority = Authority::new();
        let listener = Listener::new("127.0.0.1:0", &authority.valid("far"))
            .await
            .unwrap();
        let relay = Relay::new(listener.locator.as_str());
        let address = relay.endpoint().trim_start_matches("tls/");
        let near = connect(address, &authority.valid("near")).await.unwrap();
        let far = listener.next().await;
        let mut tasks = Vec::new();
        let (began, mut begins) = tokio::sync::mpsc::channel(1);
        for link in [near, far] {
            let (reader, writer, began) = (link.clone(), link, began.clone());
            tasks.push(tokio::spawn(async move {
                let mut bytes = vec![0; MESSAGE];
                while reader.read_exact(&mut bytes, None).await.is_ok() {
                    let _ = began.try_send(());
                }
            }));
            tasks.push(tokio::spawn(async move {
                let message = message(0, 0);
                while writer.write_all(&message, None).await.is_ok() {}
            }));
        }
        begins.recv().await.unwrap();
        drop(relay);
        for task in tasks {
            timeout(LONG, task).await.expect("it ends").unwrap();
        }
    });
}

#[test]
fn the_other_end_is_told_when_a_link_is_closed() {
    runtime().block_on(async {
        let [near, far] = linked(&Vec::new()).await;
        near.write_all(b"last words", None).await.unwrap();
        near.close().await.unwrap();
        near.close().await.unwrap();
        let mut bytes = [0; 10];
        far.read_exact(&mut bytes, None).await.unwrap();
        assert_eq!(&bytes, b"last words");
        // Without a farewell this is an error, as somebody on the way may have cut the end off.
        assert_eq!(far.read(&mut bytes, None).await.unwrap(), 0);
        assert!(far.read_exact(&mut bytes, None).await.is_err());
        assert!(near.write_all(b"more", None).await.is_err());
        assert!(near.read(&mut bytes, None).await.is_err());
    });
}

#[test]
fn closing_waits_for_nobody_who_does_not_read() {
    runtime().block_on(async {
        let [near, _far] = linked(&Vec::new()).await;
        // More than the buffers of both sockets hold.
        let (much, mut bytes) = (vec![0; 64 * MESSAGE], [0]);
        let (read, write, close) = timeout(LONG, async {
            tokio::join!(
                near.read(&mut bytes, None),
                near.write_all(&much, None),
                near.close()
            )
        })
        .await
        .expect("closing is bounded");
        assert!(read.is_err() && write.is_err());
        close.unwrap();
    });
}
