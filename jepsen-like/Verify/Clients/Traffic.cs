using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>
/// Generates one client's requests. Every change but a plain deletion writes a unique value, from which the checker
/// learns whether an unanswered request took effect.
/// </summary>
internal sealed class Traffic(int client, int seed, long first, Stretch stretch)
{
    /// <summary>Written before the run, to see that the user may. A late attempt can land in the run.</summary>
    public const string TrialKey = "began";

    /// <summary>More than ten, so that one key is the beginning of others.</summary>
    private const int Keys = 12;
    private const int LongValueBytes = 2000;
    private const int RevisionsBack = 50;

    private readonly Operation.Range _all = new(stretch.FirstKey, stretch.AfterLastKey);
    private readonly Random _random = new(seed);
    private readonly Dictionary<string, KeyValue> _known = new(StringComparer.Ordinal);
    private long _written;
    private long _revision;
    private int _comparisons = 7 * client;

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
        < 16 => Put(Key()),
        < 24 => new Operation.Range(Key(), ""),
        < 28 => new Operation.Range(Key(), "") { Serializable = true },
        < 36 => _all,
        < 50 => List(),
        < 58 => Change(Key()),
        < 84 => new Operation.Txn(Conditions(), Branch(), Branch()),
        < 87 => new Operation.Txn(Conditions(), [_all], [Part()]),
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

    private static Comparison IsAt(string key, long revision) =>
        new(ComparisonResult.Equal, ComparisonTarget.Mod, key) { Operand = ComparisonTarget.Mod, Number = revision };

    private string Key() => $"{stretch.FirstKey}{_random.Next(Keys)}";

    private KeyValue Known(string key) => _known.GetValueOrDefault(key) ?? new(key);

    private bool OneIn(int count) => _random.Next(count) == 0;

    private string Value() => $"{stretch.Prefix}{client}-{++_written}" + _random.Next(100) switch
    {
        0 => new string('x', LongValueBytes),
        < 10 => "\0\u00ff",
        _ => "",
    };

    private long PastRevision() => Math.Max(first, _revision - _random.Next(RevisionsBack));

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

    /// <summary>
    /// The store must refuse these, and apply no part of them. No transaction may fail because of a read: only the
    /// called member of etcd sees that (removeNeedlessRangeReqs), so the others would write, and diverge for good.
    /// </summary>
    private Operation Impossible(string key) => _random.Next(3) switch
    {
        0 => _all with { Revision = long.MaxValue / 2 },
        1 => new Operation.Txn([], [Put(key), Put(key)], []),
        _ => new Operation.Txn([], [Put(key), KeepLease($"{stretch.Prefix}never")], []),
    };

    private Operation.Range List()
    {
        Operation.Range list = (OneIn(3) ? Part() : _all) with
        {
            Limit = OneIn(2) ? _random.Next(1, Keys) : 0,
            Revision = OneIn(3) ? PastRevision() : 0,
        };
        KeyValue bound = Known(Key());
        return _random.Next(12) switch
        {
            0 => list with { KeysOnly = true },
            1 => list with { CountOnly = true },
            2 => list with { ModRevisionMin = bound.ModRevision },
            3 => list with { ModRevisionMax = bound.ModRevision },
            4 => list with { CreateRevisionMin = bound.CreateRevision },
            5 => list with { CreateRevisionMax = bound.CreateRevision },
            < 9 => list with
            {
                Order = OneIn(2) ? RangeOrder.Ascend : RangeOrder.Descend,
                Target = _random.GetItems(Enum.GetValues<RangeTarget>(), 1)[0],
            },
            _ => list,
        };
    }

    /// <summary>Its end is a key too, which it must leave out.</summary>
    private Operation.Range Part()
    {
        int from = _random.Next(8);
        return new($"{stretch.FirstKey}{from}", $"{stretch.FirstKey}{from + 2}");
    }

    private Comparison[] Conditions() => OneIn(4) ? [Condition(), Condition()] : [Condition()];

    /// <summary>Takes the kinds in turn. Operands are at or next to what the key last had, where errors show.</summary>
    private Comparison Condition()
    {
        (ComparisonTarget target, ComparisonResult result) = Comparisons[_comparisons++ % Comparisons.Count];
        Operation.Range keys = OneIn(6) ? Part() : new(Key(), "");
        KeyValue known = Known(keys.Key);
        long number = target switch
        {
            ComparisonTarget.Version => known.Version,
            ComparisonTarget.Create => known.CreateRevision,
            ComparisonTarget.Mod => known.ModRevision,
            _ => known.Lease,
        };
        return new Comparison(result, target, keys.Key)
        {
            RangeEnd = keys.RangeEnd,
            Operand = target,
            Number = OneIn(8) ? 0 : number + _random.Next(2) - _random.Next(2),
            Value = _random.Next(6) switch
            {
                0 => Known(Key()).Value,
                1 => known.Value[..(known.Value.Length / 2)],
                _ => known.Value,
            },
        };
    }

    /// <summary>Reads in a branch must see the writes before them, and comparisons must not.</summary>
    private Operation[] Branch() => (_random.Next(7), Key()) switch
    {
        (0, _) => [_all],
        (1 or 2, var key) => [Put(key)],
        (3, var key) => [Put(key), _all],
        (4, var key) => [new Operation.Range(key, ""), Put(key), Mark()],
        (5, var key) => [Delete(key), Mark(), new Operation.Range(key, "")],
        (_, var key) => [Put(key), new Operation.Txn(Conditions(), [Mark()], [new Operation.Range(key, "")])],
    };
}
