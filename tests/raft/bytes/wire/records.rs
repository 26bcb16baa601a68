//! Encoding of commands, entries and control records.

use super::*;

#[test]
fn commands_have_the_documented_bytes() {
    let table: [(Command<'_>, &str); 4] = [
        (
            Command::Set { key: b"hello", value: b"world" },
            "00 05000000 68656c6c6f 05000000 776f726c64",
        ),
        (Command::Set { key: b"k", value: b"" }, "00 01000000 6b 00000000"),
        (Command::Delete { key: b"foxtrot" }, "01 07000000 666f7874726f74"),
        (Command::Get { key: b"\0" }, "02 01000000 00"),
    ];
    for (command, bytes) in table {
        assert_eq!(encode_command(&command), hex(bytes), "{command:?}");
        assert_eq!(decode_command(&hex(bytes)), Ok(command));
    }
}

#[test]
fn a_session_command_is_prefixed_with_its_client_and_number() {
    let (serial, command) =
        (Serial { client: 7, number: 3 }, Command::Set { key: b"x", value: b"1" });
    let mut bytes = Vec::new();
    put_serial(&mut bytes, serial);
    put_command(&mut bytes, &command);
    assert_eq!(bytes, hex("04 0700000000000000 0300000000000000 00 01000000 78 01000000 31"));
    assert_eq!((serial_of(&bytes), decode_command(&bytes)), (Some(serial), Ok(command)));
    let record = entry(5, 2, &bytes);
    let payload = encode_record(&record);
    assert_eq!(decode_record(&payload), Ok(record));
    assert_eq!(length_by_body(&payload), Some(payload.len()));
    for cut in 0..payload.len() {
        assert!(decode_record(&payload[..cut]).is_err(), "cut at {cut}");
    }
    assert_eq!(serial_of(&encode_command(&command)), None);
}

#[test]
fn an_increment_has_its_key_and_a_signed_amount() {
    let command = Command::Increment { key: b"x", by: -2 };
    let bytes = encode_command(&command);
    assert_eq!(bytes, hex("06 01000000 78 feffffffffffffff"));
    assert_eq!(decode_command(&bytes), Ok(command));
    let payload = encode_record(&entry(5, 2, &bytes));
    assert_eq!(length_by_body(&payload), Some(payload.len()));
    assert!((0..payload.len()).all(|cut| decode_record(&payload[..cut]).is_err()));
}

#[test]
fn a_configuration_lists_voters_and_learners_in_order() {
    let set = |nodes: &[u64]| nodes.iter().map(|node| NodeId(*node)).collect();
    let members = Members::new(set(&[1, 3]), set(&[101]));
    let bytes = encode_members(members);
    let said = "05 02000000 0100000000000000 0300000000000000 01000000 6500000000000000";
    assert_eq!(bytes, hex(said));
    assert_eq!(members_of(&bytes), Some(members));
    let record = entry(5, 2, &bytes);
    let payload = encode_record(&record);
    assert_eq!(decode_record(&payload), Ok(record));
    let longer = [payload.clone(), vec![9; 40]].concat();
    assert_eq!(length_by_body(&longer), Some(payload.len()));
    for cut in 0..payload.len() {
        assert!(decode_record(&payload[..cut]).is_err(), "cut at {cut}");
    }
    let (one, two, far) = ("0100000000000000", "0200000000000000", "6600000000000000");
    let wrong = [
        (format!("05 00000000 01000000 {one}"), 16),
        (format!("05 01000000 {one} 01000000 {one}"), 16),
        (format!("05 02000000 {two} {one} 00000000"), 29),
        (format!("05 02000000 {two} {two} 00000000"), 29),
        (format!("05 01000000 {far} 00000000"), 21),
        ("05 01000000 0000000000000000 00000000".to_owned(), 21),
    ];
    for (body, at) in wrong {
        let payload = [vec![1; 16], hex(&body)].concat();
        assert_eq!(decode_record(&payload), Err(error(DecodeKind::NotMembers, at)), "{body}");
        assert_eq!(members_of(&hex(&body)), None, "{body}");
    }
    assert_eq!(members_of(&[3]), None);
}

#[test]
fn a_joint_configuration_flags_its_old_voters_and_lists_the_new_ones_after_them() {
    let set = |nodes: &[u64]| nodes.iter().map(|node| NodeId(*node)).collect();
    let members = Members::new(set(&[1, 2]), set(&[3, 4])).joined_with(set(&[2, 3]));
    let bytes = encode_members(members);
    let old = "02000080 0100000000000000 0200000000000000";
    let new = "02000000 0200000000000000 0300000000000000";
    assert_eq!(bytes, hex(&format!("05 {old} {new} 01000000 0400000000000000")));
    assert_eq!(members_of(&bytes), Some(members));
    let record = entry(5, 2, &bytes);
    let payload = encode_record(&record);
    assert_eq!(decode_record(&payload), Ok(record));
    let longer = [payload.clone(), vec![9; 40]].concat();
    assert_eq!(length_by_body(&longer), Some(payload.len()));
    for cut in 0..payload.len() {
        assert!(decode_record(&payload[..cut]).is_err(), "cut at {cut}");
    }
}

#[test]
fn a_malformed_joint_configuration_is_refused_with_the_offset_of_the_error() {
    let (one, two, far) = ("0100000000000000", "0200000000000000", "6600000000000000");
    let wrong = [
        ("no old voter", format!("05 00000080 01000000 {one} 00000000"), 16),
        ("no new voter", format!("05 01000080 {one} 00000000 00000000"), 16),
        ("an old voter learns", format!("05 01000080 {one} 01000000 {two} 01000000 {one}"), 16),
        ("a new voter learns", format!("05 01000080 {one} 01000000 {two} 01000000 {two}"), 16),
        ("out of order", format!("05 01000080 {one} 02000000 {two} {one} 00000000"), 41),
        ("named twice", format!("05 01000080 {one} 02000000 {two} {two} 00000000"), 41),
        ("no such server", format!("05 01000080 {one} 01000000 {far} 00000000"), 33),
    ];
    for (fault, body, at) in wrong {
        let payload = [vec![1; 16], hex(&body)].concat();
        assert_eq!(decode_record(&payload), Err(error(DecodeKind::NotMembers, at)), "{fault}");
        assert_eq!(members_of(&hex(&body)), None, "{fault}");
    }
    let flagged_twice = format!("05 01000080 {one} 01000080 {two} 00000000");
    assert_eq!(members_of(&hex(&flagged_twice)), None);
}

#[test]
fn a_malformed_command_is_refused_with_the_offset_of_the_error() {
    let long = u32::try_from(KEY_BYTES_MAX + 1).unwrap();
    let huge = u32::try_from(VALUE_BYTES_MAX + 1).unwrap();
    let sized = |tag: u8, length: u32| [&[tag][..], &length.to_le_bytes(), &[7; 5000]].concat();
    let whole = |tag: u8, key: usize, value: usize| {
        let mut bytes = vec![tag];
        let mut out = Writer::new(&mut bytes);
        out.sized(&vec![7; key]);
        out.sized(&vec![7; value]);
        bytes
    };
    let valued = |length: u32| [&hex("00 01000000 6b")[..], &length.to_le_bytes()].concat();
    let table = [
        (vec![], error(DecodeKind::TooShort, 0)),
        (vec![0], error(DecodeKind::TooShort, 1)),
        (vec![3], error(DecodeKind::UnknownTag(3), 0)),
        (vec![4, 0, 0], error(DecodeKind::TooShort, 1)),
        (vec![5, 0, 0], error(DecodeKind::UnknownTag(5), 0)),
        ([&[4; 17][..], &[4; 20]].concat(), error(DecodeKind::UnknownTag(4), 17)),
        (vec![0x10], error(DecodeKind::UnknownTag(0x10), 0)),
        (sized(1, 0), error(DecodeKind::KeyOutOfBounds(0), 1)),
        (sized(2, long), error(DecodeKind::KeyOutOfBounds(long), 1)),
        (sized(0, u32::MAX), error(DecodeKind::KeyOutOfBounds(u32::MAX), 1)),
        (valued(huge), error(DecodeKind::ValueOutOfBounds(huge), 6)),
        (valued(u32::MAX), error(DecodeKind::ValueOutOfBounds(u32::MAX), 6)),
        (whole(0, 4097, 5), error(DecodeKind::KeyOutOfBounds(4097), 1)),
        (whole(0, 1, VALUE_BYTES_MAX + 1), error(DecodeKind::ValueOutOfBounds(huge), 6)),
        (valued(1), error(DecodeKind::TooShort, 10)),
        (hex("01 01000000 6b 00"), error(DecodeKind::TrailingBytes, 6)),
    ];
    for (bytes, expected) in table {
        assert_eq!(decode_command(&bytes), Err(expected));
        if matches!(bytes.first(), Some(0..=2)) {
            let record = [vec![1; 16], bytes].concat();
            let later = error(expected.kind, expected.at + 16);
            assert_eq!(decode_record(&record), Err(later), "in an entry as well");
        }
    }
}

#[test]
fn the_longest_key_and_value_round_trip() {
    let (key, value) = (vec![1; KEY_BYTES_MAX], vec![2; VALUE_BYTES_MAX]);
    let command = Command::Set { key: &key, value: &value };
    assert_eq!(decode_command(&encode_command(&command)), Ok(command));
}

#[test]
fn records_have_the_documented_bytes() {
    let hello = encode_command(&Command::Set { key: b"hello", value: b"world" });
    let foxtrot = encode_command(&Command::Delete { key: b"foxtrot" });
    let mark = |synced| {
        WalRecord::SaveMark(SaveMark { own_offset: 8, synced, salt: 0x0123_4567_89ab_cdef })
    };
    let table = [
        (
            entry(1, 1, &hello),
            "23000000 911bf001 0100000000000000 0100000000000000 00 \
             05000000 68656c6c6f 05000000 776f726c64",
        ),
        (
            entry(99, 3, &foxtrot),
            "1c000000 eea61a1a 6300000000000000 0300000000000000 01 07000000 666f7874726f74",
        ),
        (entry(1, 2, &[3]), "11000000 c243b6f9 0100000000000000 0200000000000000 03"),
        (
            hard_state(5, Some(2)),
            "1a000000 034de639 0000000000000000 0500000000000000 10 01 0200000000000000",
        ),
        (
            mark(0),
            "29000000 0980e855 0000000000000000 0000000000000000 12 \
             0800000000000000 0000000000000000 efcdab8967452301",
        ),
        (
            mark(8),
            "29000000 461ffb26 0000000000000000 0000000000000000 12 \
             0800000000000000 0800000000000000 efcdab8967452301",
        ),
    ];
    for (record, frame) in table {
        let payload = encode_record(&record);
        assert_eq!(framed(&payload), hex(frame), "{record:?}");
        assert_eq!(decode_record(&payload), Ok(record));
    }
}

#[test]
fn a_malformed_record_is_refused_with_the_offset_of_the_error() {
    let vote = |present: u8, vote: u64| {
        let mut bytes = encode_record(&hard_state(5, Some(vote)));
        bytes[17] = present;
        bytes
    };
    let placed = |index: u64, term: u64, record: &WalRecord<'_>| {
        let mut bytes = encode_record(record);
        bytes[..8].copy_from_slice(&index.to_le_bytes());
        bytes[8..16].copy_from_slice(&term.to_le_bytes());
        bytes
    };
    let mark = WalRecord::SaveMark(SaveMark::default());
    let tagged = |tag: u8| [&[1; 16][..], &[tag], &[0; 30]].concat();
    let long = |record: &WalRecord<'_>| [encode_record(record), vec![0]].concat();
    let table = [
        (vec![], error(DecodeKind::TooShort, 0)),
        (vec![0; 15], error(DecodeKind::TooShort, 8)),
        (vec![0; 16], error(DecodeKind::TooShort, 16)),
        (tagged(4), error(DecodeKind::KeyOutOfBounds(0), 34)),
        (tagged(5), error(DecodeKind::TrailingBytes, 25)),
        (tagged(7), error(DecodeKind::UnknownTag(7), 16)),
        (tagged(0x0f), error(DecodeKind::UnknownTag(0x0f), 16)),
        (tagged(0x11), error(DecodeKind::TrailingBytes, 29)),
        (tagged(0x13), error(DecodeKind::UnknownTag(0x13), 16)),
        (tagged(0xff), error(DecodeKind::UnknownTag(0xff), 16)),
        (tagged(0), error(DecodeKind::KeyOutOfBounds(0), 17)),
        (long(&entry(1, 1, &[3])), error(DecodeKind::TrailingBytes, 17)),
        (long(&hard_state(1, None)), error(DecodeKind::TrailingBytes, 26)),
        (long(&mark), error(DecodeKind::TrailingBytes, 41)),
        (vote(2, 1), error(DecodeKind::NotYesOrNo(2), 17)),
        (vote(0, 1), error(DecodeKind::VoteWithoutVoting(1), 18)),
        (placed(7, 5, &hard_state(5, None)), error(DecodeKind::ControlWithIndex(7), 0)),
        (placed(7, 0, &mark), error(DecodeKind::ControlWithIndex(7), 0)),
        (placed(0, 7, &mark), error(DecodeKind::MarkWithTerm(7), 8)),
    ];
    for (bytes, expected) in table {
        assert_eq!(decode_record(&bytes), Err(expected), "{bytes:?}");
    }
}

#[test]
fn no_prefix_of_a_record_decodes_and_its_body_determines_its_length() {
    let set = encode_command(&Command::Set { key: b"key", value: &[0; 20] });
    let delete = encode_command(&Command::Delete { key: b"k" });
    let records = [
        entry(1, 1, &set),
        entry(2, 1, &delete),
        entry(4, 9, &[3]),
        hard_state(5, None),
        hard_state(5, Some(3)),
        WalRecord::SaveMark(SaveMark { own_offset: 8, synced: 0, salt: 77 }),
    ];
    for record in records {
        let bytes = encode_record(&record);
        for cut in 0..bytes.len() {
            assert!(decode_record(&bytes[..cut]).is_err(), "cut at {cut}");
        }
        let longer = [bytes.clone(), vec![9; 40]].concat();
        assert_eq!(length_by_body(&longer), Some(bytes.len()));
    }
}
