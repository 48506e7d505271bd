//! The lease in madsim, which needs `--cfg madsim`. Messages are passed as values, which is its fastest way.
use lease::{run_seeds, Judge, Lease, Message, BOOT, HOSTS, RUN};
use madsim::{net::Endpoint, runtime::Runtime, time};
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

fn address(host: usize) -> SocketAddr {
    ([10, 0, 0, host as u8 + 1], 7000).into()
}

async fn host(me: usize, judge: Arc<Mutex<Judge>>) {
    let began = time::Instant::now();
    let now = || began.elapsed().as_micros() as u64;
    time::sleep(BOOT).await;
    let endpoint = Endpoint::bind(address(me)).await.unwrap();
    let (mut lease, mut out) = (Lease::start(me, now()), vec![]);
    loop {
        match time::timeout(lease.pause(now()), endpoint.recv_from_raw(0)).await {
            Err(_) => lease.on_timer(now(), &mut out),
            Ok(received) => {
                let (from, message) = *received.unwrap().0.downcast::<(usize, Message)>().unwrap();
                judge.lock().unwrap().messages += 1;
                lease.on_message(from, message, now(), &mut out);
            }
        }
        judge.lock().unwrap().check(&lease);
        for (to, message) in out.drain(..) {
            endpoint.send_to_raw(address(to), 0, Box::new((me, message))).await.unwrap();
        }
    }
}

fn main() {
    run_seeds(|seed| {
        let runtime = Runtime::with_seed_and_config(seed, Default::default());
        let judge = Arc::new(Mutex::new(Judge::default()));
        for me in 0..HOSTS {
            runtime.create_node().ip(address(me).ip()).build().spawn(host(me, judge.clone()));
        }
        runtime.block_on(async { time::sleep(RUN).await });
        let messages = judge.lock().unwrap().messages;
        messages
    });
}
