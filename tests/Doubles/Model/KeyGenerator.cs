using Keelson.Base.Seams;

namespace Keelson.Simulation.Model;

/// <summary>
/// Generates a few keys that cover difficult cases: common prefixes, one key as prefix of another, the lowest and the
/// highest byte, a long key. Also generates suitable ranges, values and lease ids.
/// </summary>
internal sealed class KeyGenerator(IRandom random, GeneratorOptions options)
{
    private const long UnknownLeaseId = 99;

    private static readonly string LongKey = "c/" + new string('l', 1022);
    private static readonly string LongValue = new('v', 5000);

    private static readonly string[] AllKeys =
    [
        "a", "ab", "b", "b\0", "c/1", "c/2", "c/10", "\0", "\xff", "\xff\xff", LongKey, "c/",
        "b\0\0", "b\x01", "abc", "c", "c0", "c/1/x", "c/1\0", "c/\xff", "c/\xff\xff", "\0\0", "z", LongKey + "m",
        "\xffz",
    ];

    private static readonly long[] LeaseIds = [1, 2, 3, 4, 0x7fff_ffff_ffff_ffff, UnknownLeaseId];

    private readonly RandomChoices _choices = new(random);
    private readonly string[] _keys = AllKeys.Take(options.KeysMax).ToArray();

    /// <summary>Rarely empty, which must be refused.</summary>
    public string Key() => _choices.OneIn(300) ? "" : _choices.Pick<string>(_keys);

    public string Value() => _choices.Below(12) switch
    {
        0 => "",
        1 => LongValue,
        2 => $"\0\xff{_choices.Below(1000)}",
        _ => $"v{_choices.Below(6)}",
    };

    public long LeaseId() => _choices.Pick<long>(LeaseIds);

    /// <summary>key and range_end in all forms that clients use, and in some that select nothing.</summary>
    public (string Key, string RangeEnd) Interval()
    {
        string key = Key();
        string other = _choices.Pick<string>(_keys);
        bool ascending = string.CompareOrdinal(key, other) < 0;
        return _choices.Below(20) switch
        {
            < 6 => (key, ""),
            < 9 => Prefix(key),
            < 13 => ascending ? (key, other) : (other, key),
            < 15 => (key, KeyInterval.ToEnd),
            < 18 => (KeyInterval.ToEnd, KeyInterval.ToEnd),
            18 => ascending ? (other, key) : (key, other),
            _ => (key, _choices.Pick(key + "\0", "\xff", "\0\0", key)),
        };
    }

    /// <summary>All keys with a prefix of this one.</summary>
    private (string Key, string RangeEnd) Prefix(string key)
    {
        string prefix = key.Length > 1 && _choices.OneIn(2) ? key[..1] : key;
        string stem = prefix.TrimEnd('\xff');
        // A prefix of 0xff bytes has no successor, so the range is open-ended.
        return stem.Length == 0
            ? (prefix, KeyInterval.ToEnd)
            : (prefix, stem[..^1] + (char)(stem[^1] + 1));
    }
}
