//! The lease in turmoil, with its default tick of 1 ms.
use lease::{run_seeds, Judge, Lease, Message, BOOT, HOSTS, RUN};
use std::{cell::RefCell, rc::Rc};
use tokio::time;
use turmoil::net::UdpSocket;

const NAMES: [&str; HOSTS] = ["a", "b", "c"];

fn encode(from: usize, message: Message) -> Vec<u8> {
    let (is_ask, at) = match message {
        Message::Ask(at) => (1, at),
        Message::Grant(at) => (0, at),
    };
    [&[from as u8, is_ask][..], &at.to_le_bytes()].concat()
}

fn decode(bytes: &[u8; 10]) -> (usize, Message) {
    let at = u64::from_le_bytes(bytes[2..].try_into().unwrap());
    (bytes[0] as usize, if bytes[1] == 1 { Message::Ask(at) } else { Message::Grant(at) })
}

async fn host(me: usize, judge: Rc<RefCell<Judge>>) -> turmoil::Result {
    let now = || turmoil::elapsed().as_micros() as u64;
    time::sleep(BOOT).await;
    let socket = UdpSocket::bind(("0.0.0.0", 7000)).await?;
    let (mut lease, mut out, mut bytes) = (Lease::start(me, now()), vec![], [0; 10]);
    loop {
        if time::timeout(lease.pause(now()), socket.recv_from(&mut bytes)).await.is_err() {
            lease.on_timer(now(), &mut out);
        } else {
            let (from, message) = decode(&bytes);
            judge.borrow_mut().messages += 1;
            lease.on_message(from, message, now(), &mut out);
        }
        judge.borrow_mut().check(&lease);
        for (to, message) in out.drain(..) {
            socket.send_to(&encode(me, message), (NAMES[to], 7000)).await?;
        }
    }
}

fn main() {
    run_seeds(|seed| {
        let mut sim = turmoil::Builder::new().simulation_duration(2 * RUN).rng_seed(seed).build();
        let judge = Rc::new(RefCell::new(Judge::default()));
        for me in 0..HOSTS {
            let judge = judge.clone();
            sim.host(NAMES[me], move || host(me, judge.clone()));
        }
        sim.client("clock", async {
            time::sleep(RUN).await;
            Ok(())
        });
        sim.run().unwrap();
        let messages = judge.borrow().messages;
        messages
    });
}
