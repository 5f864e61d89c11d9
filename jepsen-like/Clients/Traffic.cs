using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>
/// Generates one client's requests. Every change writes a unique value, from which the checker learns whether an
/// unanswered request took effect.
/// </summary>
internal sealed class Traffic(int client, int seed)
{
    public const string FirstKey = "k";
    public const string AfterLastKey = "l";

    private const int Keys = 10;
    private const int RevisionsBack = 50;

    private readonly Random _random = new(seed);
    private readonly Dictionary<string, long> _versions = new(StringComparer.Ordinal);
    private long _written;
    private long _revision = 1;

    public Operation Next() => _random.Next(100) switch
    {
        < 25 => new Operation.Put(Key(), Value()) { PreviousKeyValue = _random.Next(2) == 0 },
        < 40 => new Operation.Range(Key(), ""),
        < 46 => new Operation.Range(Key(), "") { Serializable = true },
        < 54 => new Operation.Range(FirstKey, AfterLastKey),
        < 58 => new Operation.Range(FirstKey, AfterLastKey) { Limit = 3 },
        < 62 => new Operation.Range(FirstKey, AfterLastKey) { Revision = PastRevision() },
        < 84 => Change(Key()),
        < 92 => Delete(Key()),
        _ => new Operation.Txn([], [new Operation.Put(Key(), Value()), new Operation.Put(OwnKey, Value())], []),
    };

    /// <summary>Remembers the key versions in a result, for later conditional updates.</summary>
    public void Learn(OperationResult result)
    {
        _revision = Math.Max(_revision, result.Revision);
        foreach (KeyValue value in result.KeyValues.Concat(result.Responses.SelectMany(static each => each.KeyValues)))
        {
            _versions[value.Key] = value.ModRevision;
        }
    }

    private string OwnKey => $"own/{client}";

    private string Key() => $"{FirstKey}{_random.Next(Keys)}";

    private string Value() => string.Create(CultureInfo.InvariantCulture, $"{client}-{++_written}");

    private long PastRevision() => Math.Max(1, _revision - _random.Next(RevisionsBack));

    /// <summary>
    /// A conditional update as in Kubernetes: it applies only if the key is unchanged since it was read.
    /// </summary>
    private Operation.Txn Change(string key)
    {
        var isSame = new Comparison(ComparisonResult.Equal, ComparisonTarget.Mod, key)
        {
            Operand = ComparisonTarget.Mod,
            Number = _versions.GetValueOrDefault(key),
        };
        return new Operation.Txn([isSame], [new Operation.Put(key, Value())], [new Operation.Range(key, "")]);
    }

    /// <summary>
    /// A deletion leaves no value to identify it, so the transaction also writes the client's own key.
    /// </summary>
    private Operation.Txn Delete(string key) => new(
        [],
        [new Operation.DeleteRange(key, "") { PreviousKeyValues = true }, new Operation.Put(OwnKey, Value())],
        []);
}
