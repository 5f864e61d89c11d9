using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>
/// Generates one client's requests. A change writes a unique value, from which the checker learns whether an unanswered
/// request took effect. Only plain deletions and plain puts without a value do not, so those of a key are all alike.
/// </summary>
internal sealed class Traffic(int client, int seed, long first, Stretch stretch)
{
    /// <summary>Written before the run, to see that the user may. A late attempt can land in the run.</summary>
    public const string TrialKey = "began";

    /// <summary>A sweep compares with less, the same and more, on a missing key, or on an empty range.</summary>
    public const int SweepKinds = 5;

    private const int LongValueBytes = 2000;
    private const int RevisionsBack = 50;

    /// <summary>
    /// One key is the beginning of another. The last three are in order only as unsigned bytes, and not in a database's
    /// collation. The very last is the UTF-8 of an accented letter.
    /// </summary>
    private static readonly string[] Names =
        ["0", "1", "10", "2", "3", "4", "5", "6", "7", "8", "9", "Z", "a", "\u00c3\u00a9"];

    private readonly Operation.Range _all = new(stretch.FirstKey, stretch.AfterLastKey);
    private readonly Random _random = new(seed);
    private readonly Dictionary<string, KeyValue> _known = new(StringComparer.Ordinal);
    private long _written;
    private long _revision;
    private int _comparisons = 7 * client;
    private int _sweeps;

    public static IReadOnlyList<(ComparisonTarget Target, ComparisonResult Result)> Comparisons { get; } =
    [
        .. from result in Enum.GetValues<ComparisonResult>()
           from target in Enum.GetValues<ComparisonTarget>()
           select (target, result),
    ];

    /// <summary>A lease that outlives the stretch; 0 if the store grants none.</summary>
    public long Lease { get; init; }

    public static Operation.Txn Create(string key, string value) =>
        new([IsAt(key, 0)], [new Operation.Put(key, value)], []);

    public static Operation.Txn DeleteAt(string key, long revision) =>
        new([IsAt(key, revision)], [new Operation.DeleteRange(key, "")], [new Operation.Range(key, "")]);

    /// <summary>Only ranges, and transactions on one key that depend on its revision.</summary>
    public Operation NextOfKubernetes() => (_random.Next(100), Key()) switch
    {
        ( < 25, var key) => new Operation.Range(key, ""),
        ( < 40, _) => _all,
        ( < 45, _) => _all with { Limit = 3, Revision = PastRevision() },
        (_, var key) when !_known.ContainsKey(key) => Create(key, Value()),
        ( < 90, var key) => Change(key),
        (_, var key) => DeleteAt(key, _known[key].ModRevision),
    };

    public Operation Next() => _random.Next(100) switch
    {
        _ when _sweeps == 0 => Sweep(),
        < 2 => Sweep(),
        < 6 => Rewrite(Key()),
        < 17 => Put(Key()),
        < 24 => new Operation.Range(Key(), ""),
        < 28 => new Operation.Range(Key(), "") { Serializable = true },
        < 34 => _all,
        < 50 => Sorted(List(PastOrPresent())),
        < 57 => Change(Key()),
        < 83 => new Operation.Txn(Conditions(), Branch(), Branch()),
        < 87 => new Operation.Txn(Conditions(), [InnerList()], [InnerList()]),
        < 91 => Delete(Key()),
        < 93 => Keep(Key()),
        < 95 => Impossible(Key()),
        _ => new Operation.Txn([], [Put(Key()), Mark()], []),
    };

    /// <summary>Remembers the key versions in a result, for later conditional updates.</summary>
    public void Learn(Operation request, OperationResult result)
    {
        if (request is Operation.Txn { Compares: [var compared] })
        {
            _known.Remove(compared.Key);
        }

        _revision = Math.Max(_revision, result.Revision);
        foreach (KeyValue value in result.KeyValues.Concat(result.Responses.SelectMany(static each => each.KeyValues)))
        {
            _known[value.Key] = value;
        }
    }

    private string OwnKey => $"{stretch.Prefix}own/{client}";

    /// <summary>It is written once, so a client knows exactly what comparisons with it must give.</summary>
    private string SteadyKey => $"{stretch.Prefix}steady";

    private string MissingKey => $"{stretch.Prefix}never";

    private static Comparison IsBefore(string key, long revision) =>
        new(ComparisonResult.Less, ComparisonTarget.Mod, key) { Operand = ComparisonTarget.Mod, Number = revision };

    private static long NumberOf(KeyValue known, ComparisonTarget target) => target switch
    {
        ComparisonTarget.Version => known.Version,
        ComparisonTarget.Create => known.CreateRevision,
        ComparisonTarget.Mod => known.ModRevision,
        _ => known.Lease,
    };

    private static Comparison IsAt(string key, long revision) =>
        new(ComparisonResult.Equal, ComparisonTarget.Mod, key) { Operand = ComparisonTarget.Mod, Number = revision };

    private string Key() => stretch.FirstKey + Names[_random.Next(Names.Length)];

    private KeyValue Known(string key) => _known.GetValueOrDefault(key) ?? new(key);

    private bool OneIn(int count) => _random.Next(count) == 0;

    private string Value() => $"{stretch.Prefix}{client}-{++_written}" + _random.Next(100) switch
    {
        0 => new string('x', LongValueBytes),
        < 10 => "\0\u00ff",
        _ => "",
    };

    private long PastRevision() => Math.Max(first, _revision - _random.Next(RevisionsBack));

    private long PastOrPresent() => OneIn(3) ? PastRevision() : 0;

    /// <summary>
    /// A conditional update as in Kubernetes: it applies only if the key is unchanged since it was read.
    /// </summary>
    private Operation.Txn Change(string key) => new(
        [IsAt(key, Known(key).ModRevision)],
        [new Operation.Put(key, Value())],
        [new Operation.Range(key, "")]);

    private Operation.Put Put(string key) =>
        new(key, Value()) { PreviousKeyValue = OneIn(2), Lease = OneIn(3) ? Lease : 0 };

    /// <summary>Identifies a transaction whose other changes leave no new value.</summary>
    private Operation.Put Mark() => new(OwnKey, Value());

    /// <summary>Deletions are equal or disjoint, so an event tells which of them it comes from.</summary>
    private Operation.DeleteRange Delete(string key)
    {
        (string from, string to) = ($"{stretch.FirstKey}6", $"{stretch.FirstKey}9");
        Operation.DeleteRange deletion = KeyInterval.Contains(from, to, key) ? new(from, to) : new(key, "");
        return deletion with { PreviousKeyValues = OneIn(2) };
    }

    private Operation.Txn Keep(string key) => new(
        [IsAt(key, 0)],
        [new Operation.Put(key, ""), Mark()],
        [OneIn(2) ? Put(key) with { Value = "", IgnoreValue = true } : KeepLease(key), Mark()]);

    private Operation.Put KeepLease(string key) => new(key, Value()) { IgnoreLease = true };

    /// <summary>Puts that empty a key, or keep a part or all of it. Each is a change all the same.</summary>
    private Operation.Put Rewrite(string key) => _random.Next(7) switch
    {
        0 or 1 => new($"{stretch.Prefix}same", ""),
        2 => new($"{stretch.Prefix}same", Value()),
        3 or 4 => new(key, "") { IgnoreValue = true },
        _ => KeepLease(key),
    };

    /// <summary>
    /// The store must refuse these, and apply no part of them. No transaction may fail because of a read: only the
    /// called member of etcd sees that (removeNeedlessRangeReqs), so the others would write, and diverge for good.
    /// </summary>
    private Operation Impossible(string key) => _random.Next(3) switch
    {
        0 => _all with { Revision = long.MaxValue / 2 },
        1 => new Operation.Txn([], [Put(key), Put(key)], []),
        _ => new Operation.Txn([], [Put(key), KeepLease(MissingKey)], []),
    };

    /// <summary>Options are chosen independently, because a store may honour each of them only when alone.</summary>
    private Operation.Range List(long revision) => (OneIn(3) ? Part() : _all) with
    {
        Revision = revision,
        Limit = OneIn(2) ? _random.Next(1, Names.Length) : 0,
        KeysOnly = OneIn(10),
        CountOnly = OneIn(12),
        ModRevisionMin = OneIn(5) ? Known(Key()).ModRevision : 0,
        ModRevisionMax = OneIn(5) ? Known(Key()).ModRevision : 0,
        CreateRevisionMin = OneIn(5) ? Known(Key()).CreateRevision : 0,
        CreateRevisionMax = OneIn(5) ? Known(Key()).CreateRevision : 0,
    };

    /// <summary>
    /// A target without an order means ascending. Such a list has no limit, which etcd would apply before it sorts.
    /// </summary>
    private Operation.Range Sorted(Operation.Range list)
    {
        if (list.KeysOnly || OneIn(2))
        {
            return list;
        }

        RangeOrder order = _random.GetItems(Enum.GetValues<RangeOrder>(), 1)[0];
        RangeTarget target = _random.GetItems(Enum.GetValues<RangeTarget>(), 1)[0];
        return list with { Order = order, Target = target, Limit = order == RangeOrder.None ? 0 : list.Limit };
    }

    /// <summary>Inside a transaction the checker accepts only one order, so no two keys may tie.</summary>
    private Operation.Range InnerList()
    {
        Operation.Range list = Sorted(List(PastOrPresent()));
        return list.Target is RangeTarget.Version or RangeTarget.Value ? list with { Target = RangeTarget.Key } : list;
    }

    /// <summary>Its end is a key too, which it must leave out.</summary>
    private Operation.Range Part()
    {
        int from = _random.Next(8);
        return new($"{stretch.FirstKey}{from}", $"{stretch.FirstKey}{from + 2}");
    }

    /// <summary>Of several random conditions one would nearly always fail, so a long list has true ones.</summary>
    private Comparison[] Conditions()
    {
        if (!OneIn(3))
        {
            return OneIn(4) ? [Condition(), Condition()] : [Condition()];
        }

        Comparison[] many = [.. Enumerable.Range(0, _random.Next(3, 7)).Select(_ => IsBefore(Key(), long.MaxValue))];
        many[_random.Next(many.Length)] = Condition();
        return many;
    }

    /// <summary>
    /// All kinds of comparison in one call. Contended keys change so fast that a condition on them seldom meets the
    /// exact operand, at which a wrong operator shows.
    /// </summary>
    private Operation.Txn Sweep()
    {
        if (!_known.TryGetValue(SteadyKey, out KeyValue? steady))
        {
            var read = new Operation.Range(SteadyKey, "");
            return new([IsAt(SteadyKey, 0)], [new Operation.Put(SteadyKey, Value()) { Lease = Lease }, read], [read]);
        }

        (KeyValue known, string end, int offset, string value) = ((client + _sweeps++) % SweepKinds) switch
        {
            0 => (steady, "", 0, steady.Value),
            1 => (steady, "", -1, steady.Value[..(steady.Value.Length / 2)]),
            2 => (steady, "", 1, $"{steady.Value}\0"),
            3 => (new KeyValue(MissingKey), "", 0, "any"),
            _ => (new KeyValue(MissingKey), $"{MissingKey}0", 0, ""),
        };
        IEnumerable<Comparison> all = Comparisons.Select(kind => new Comparison(kind.Result, kind.Target, known.Key)
        {
            RangeEnd = end,
            Operand = kind.Target,
            Number = NumberOf(known, kind.Target) + offset,
            Value = value,
        });
        return new([], [.. all.Select(static each => new Operation.Txn([each], [], []))], []);
    }

    /// <summary>Takes the kinds in turn. Operands are at or next to what the key last had, where errors show.</summary>
    private Comparison Condition()
    {
        (ComparisonTarget target, ComparisonResult result) = Comparisons[_comparisons++ % Comparisons.Count];
        Operation.Range keys = OneIn(6) ? Part() : new(Key(), "");
        KeyValue known = Known(keys.Key);
        return new Comparison(result, target, keys.Key)
        {
            RangeEnd = keys.RangeEnd,
            Operand = target,
            Number = OneIn(8) ? 0 : NumberOf(known, target) + _random.Next(2) - _random.Next(2),
            Value = _random.Next(6) switch
            {
                0 => Known(Key()).Value,
                1 => known.Value[..(known.Value.Length / 2)],
                _ => known.Value,
            },
        };
    }

    /// <summary>
    /// Reads in a branch must see the writes before them, and comparisons must not. Events must come in the order of
    /// the writes, which is not always that of the keys.
    /// </summary>
    private Operation[] Branch() => (_random.Next(9), Key()) switch
    {
        (0, _) => [List(revision: 0)],
        (1 or 2, var key) => [Put(key)],
        (3, var key) => [Put(key), OneIn(2) ? _all : List(revision: 0)],
        (4, var key) => [new Operation.Range(key, ""), Mark(), Put(key)],
        (5, var key) => [Delete(key), Mark(), new Operation.Range(key, "")],
        (6, var key) => [Put(key), new Operation.Txn([IsBefore(key, _revision + 1)], [Mark()], [])],
        (7, var key) => [Mark(), new Operation.Txn(Conditions(), [Delete(key)], [Put(key)])],
        (_, var key) => [Put(key), new Operation.Txn(Conditions(), [Mark()], [new Operation.Range(key, "")])],
    };
}
