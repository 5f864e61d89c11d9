using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>
/// Generates one client's requests. Every change writes a unique value, from which the checker learns whether an
/// unanswered request took effect.
/// </summary>
internal sealed class Traffic(int client, int seed, long first, Stretch stretch)
{
    private const int Keys = 10;
    private const int RevisionsBack = 50;

    private readonly Operation.Range _all = new(stretch.FirstKey, stretch.AfterLastKey);
    private readonly Random _random = new(seed);
    private readonly Dictionary<string, long> _versions = new(StringComparer.Ordinal);
    private long _written;
    private long _revision;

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
        (_, var key) when !_versions.ContainsKey(key) => Create(key, Value()),
        ( < 90, var key) => Change(key),
        (_, var key) => DeleteAt(key, _versions[key]),
    };

    public Operation Next() => _random.Next(100) switch
    {
        < 25 => new Operation.Put(Key(), Value()) { PreviousKeyValue = _random.Next(2) == 0 },
        < 40 => new Operation.Range(Key(), ""),
        < 46 => new Operation.Range(Key(), "") { Serializable = true },
        < 54 => _all,
        < 58 => _all with { Limit = 3 },
        < 62 => _all with { Revision = PastRevision() },
        < 84 => Change(Key()),
        < 92 => Delete(Key()),
        _ => new Operation.Txn([], [new Operation.Put(Key(), Value()), new Operation.Put(OwnKey, Value())], []),
    };

    /// <summary>Remembers the key versions in a result, for later conditional updates.</summary>
    public void Learn(Operation request, OperationResult result)
    {
        if (request is Operation.Txn { Compares: [var compared] })
        {
            _versions.Remove(compared.Key);
        }

        _revision = Math.Max(_revision, result.Revision);
        foreach (KeyValue value in result.KeyValues.Concat(result.Responses.SelectMany(static each => each.KeyValues)))
        {
            _versions[value.Key] = value.ModRevision;
        }
    }

    private string OwnKey => $"{stretch.Prefix}own/{client}";

    private static Comparison IsAt(string key, long revision) =>
        new(ComparisonResult.Equal, ComparisonTarget.Mod, key) { Operand = ComparisonTarget.Mod, Number = revision };

    private string Key() => $"{stretch.FirstKey}{_random.Next(Keys)}";

    private string Value() => string.Create(CultureInfo.InvariantCulture, $"{stretch.Prefix}{client}-{++_written}");

    private long PastRevision() => Math.Max(first, _revision - _random.Next(RevisionsBack));

    /// <summary>
    /// A conditional update as in Kubernetes: it applies only if the key is unchanged since it was read.
    /// </summary>
    private Operation.Txn Change(string key) => new(
        [IsAt(key, _versions.GetValueOrDefault(key))],
        [new Operation.Put(key, Value())],
        [new Operation.Range(key, "")]);

    /// <summary>
    /// A deletion leaves no value to identify it, so the transaction also writes the client's own key.
    /// </summary>
    private Operation.Txn Delete(string key) => new(
        [],
        [new Operation.DeleteRange(key, "") { PreviousKeyValues = true }, new Operation.Put(OwnKey, Value())],
        []);
}
