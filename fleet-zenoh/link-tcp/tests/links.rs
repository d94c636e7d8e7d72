//! Links on this machine.

use std::time::Duration;

use tokio::time::{sleep, timeout};
use zenoh_link_commons::{LinkManagerUnicastTrait, LinkUnicast};
use zenoh_link_tcp::LinkManagerUnicastTcp;

/// Nothing here takes longer, however busy the machine is.
const LONG: Duration = Duration::from_secs(20);

/// Both ends of a link.
async fn link() -> [LinkUnicast; 2] {
    let (sender, accepted) = flume::unbounded();
    let manager = LinkManagerUnicastTcp::new(sender);
    let locator = manager.new_listener("tcp/127.0.0.1:0".parse().unwrap()).await;
    let near = manager.new_link(locator.unwrap().into()).await.unwrap();
    [near, accepted.recv_async().await.unwrap()]
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_written_before_the_end_arrives() {
    let [near, far] = link().await;
    let sent: Vec<u8> = (0..50_000_u32).map(|k| k as u8).collect();
    near.write_all(&sent, None).await.unwrap();
    near.close().await.unwrap();
    drop(near);
    let mut received = vec![0; sent.len()];
    far.read_exact(&mut received, None).await.unwrap();
    assert_eq!(received, sent);
    assert_eq!(far.read(&mut received, None).await.unwrap(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_link_that_nobody_reads_fails() {
    let ([unread, _far], [silent, _silent_far]) = (link().await, link().await);
    let reader = silent.clone();
    tokio::spawn(async move { reader.read(&mut [0], None).await });
    let write = async {
        loop {
            silent.write_all(b"alive", None).await.unwrap();
            if let Err(error) = unread.write_all(b"alive", None).await {
                return error.to_string();
            }
            sleep(Duration::from_millis(250)).await;
        }
    };
    let error = timeout(LONG, write).await.unwrap();
    assert!(error.contains("nobody has read the link"), "{error}");
    silent.write_all(b"alive", None).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_port_that_is_taken_is_named() {
    let taken = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = taken.local_addr().unwrap();
    let manager = LinkManagerUnicastTcp::new(flume::unbounded().0);
    let refused = manager
        .new_listener(format!("tcp/{address}").parse().unwrap())
        .await;
    let error = refused.unwrap_err().to_string();
    assert!(
        error.contains(&address.to_string()) && error.contains("in use"),
        "{error}"
    );
}
