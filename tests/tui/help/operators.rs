//! An operator's questions are answered for server processes, even if the window has a key for the same thing.

use granary::tui::frontends::printed_help::search_help;

#[test]
fn the_first_answer_has_what_an_operator_must_type_or_know() {
    let mut misses = Vec::new();
    for (question, fact) in [
        ("start a three node cluster", "granary-tui serve"),
        ("add a new server to the cluster", "members add"),
        ("replace a dead node", "members remove"),
        ("which node is the leader right now", "granary-tui members"),
        ("lost quorum what now", "Backup and restore"),
        ("disk is filling up", "never delete"),
        ("no space left on device", "never delete"),
        ("move leadership before rebooting a machine", "members lead"),
        ("client timed out on a SET, is it safe to send it again", "retried write twice"),
        ("which ports must be open", "one port"),
        ("how can i tell if a follower is lagging behind", "granary-tui members"),
        ("stop the cluster", "Ctrl-C"),
        ("tls", "encrypt"),
        ("health check", "even without a majority"),
        ("node won't start, its log is corrupt", "do not try that first"),
        ("the server refuses to start", "--moved"),
        ("how much ram does a server need", "eight times"),
        ("which redis commands work", "MGET"),
        ("NOAUTH Authentication required", "granary/password"),
        ("can other users on this machine read my store", "granary/password"),
        ("how do I change the password", "how to change the password"),
        ("redis-cli asks for a password", "REDISCLI_AUTH"),
        ("CLUSTERDOWN on a new cluster", "all its founders"),
        ("lost folder", "members remove"),
        ("stores differ", "hash of its store"),
        ("new-run refuses", "log or snapshot is damaged"),
        ("how do I move a real server", "keeps a copy"),
        ("deploy across three hosts", "granary/cluster"),
    ] {
        let lines = search_help(question, 1000);
        let first_answer = lines.iter().take_while(|line| !line.is_empty());
        if !first_answer.cloned().collect::<String>().contains(fact) {
            misses.push(format!("{question}: {}", lines[1]));
        }
    }
    assert!(misses.is_empty(), "{misses:#?}");
}
