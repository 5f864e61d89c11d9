using Keelson.Base.Seams;

namespace Keelson.Simulation.Model;

/// <summary>Generates transactions with up to three levels; the caller provides the other operations.</summary>
internal sealed class TxnGenerator(IRandom random, KeyGenerator keys, GeneratorOptions options)
{
    private const int DepthMax = 3;

    private readonly RandomChoices _choices = new(random);

    public required Func<Operation.Put> Put { get; init; }

    public required Func<Operation.DeleteRange> Delete { get; init; }

    public required Func<Operation.Range> Range { get; init; }

    public Operation.Txn Next(EtcdModel model)
    {
        Operation.Txn txn = Next(model, DepthMax);
        return options.ForRealEtcd ? ForRealEtcd(txn, HasPut(txn)) : txn;
    }

    private Operation.Txn Next(EtcdModel model, int depth)
    {
        bool onlyRanges = _choices.Percent(12);
        return new Operation.Txn(
            Many(_choices.Below(3), () => NextComparison(model)),
            Many(_choices.Below(5), () => NextOperation(model, depth, onlyRanges)),
            Many(_choices.Below(4), () => NextOperation(model, depth, onlyRanges)));
    }

    private Operation NextOperation(EtcdModel model, int depth, bool onlyRanges) => _choices.Below(100) switch
    {
        _ when onlyRanges => Range(),
        < 45 => Put(),
        < 60 => Delete(),
        < 82 => Range(),
        < 99 when depth > 1 => Next(model, depth - 1),
        < 99 => Range(),
        _ => new Operation.Nothing(),
    };

    private Comparison NextComparison(EtcdModel model)
    {
        (string key, string end) = _choices.Percent(70) ? (keys.Key(), "") : keys.Interval();
        var target = (ComparisonTarget)_choices.Below(5);
        KeyValue current = model.Get(key) ?? new KeyValue(key);
        bool aimed = _choices.Percent(60);
        bool odd = _choices.OneIn(30);
        return new Comparison(odd && _choices.OneIn(3) ? (ComparisonResult)9 : NextResult(aimed), target, key)
        {
            RangeEnd = end,
            Operand = odd ? NextOddOperand() : target,
            Number = aimed ? Number(current, target) : _choices.Between(-1, model.Revision),
            Value = aimed ? current.Value : keys.Value(),
        };
    }

    private ComparisonResult NextResult(bool aimed) =>
        aimed && _choices.Percent(60) ? ComparisonResult.Equal : (ComparisonResult)_choices.Below(4);

    private ComparisonTarget? NextOddOperand() => _choices.OneIn(2) ? null : (ComparisonTarget)_choices.Below(5);

    private static long Number(KeyValue keyValue, ComparisonTarget target) => target switch
    {
        ComparisonTarget.Version => keyValue.Version,
        ComparisonTarget.Create => keyValue.CreateRevision,
        ComparisonTarget.Mod => keyValue.ModRevision,
        _ => keyValue.Lease,
    };

    private static bool HasPut(Operation.Txn txn) => txn.Success.Concat(txn.Failure).Any(operation =>
        operation is Operation.Put || (operation is Operation.Txn nested && HasPut(nested)));

    private static Operation.Txn ForRealEtcd(Operation.Txn txn, bool hasPut) => new(
        txn.Compares,
        txn.Success.Select(operation => ForRealEtcd(operation, hasPut)).ToList(),
        txn.Failure.Select(operation => ForRealEtcd(operation, hasPut)).ToList());

    private static Operation ForRealEtcd(Operation operation, bool hasPut) => operation switch
    {
        // etcd does not detect an overlap between an open-ended deletion and a put, so one transaction can delete and
        // create a key. If the put keeps the key's value, etcd crashes. If a compaction hits exactly this revision,
        // 3.5.16 loses the new version and crashes at the next read (mvcc: "range failed to find revision pair").
        Operation.DeleteRange { RangeEnd: KeyInterval.ToEnd } delete when hasPut => delete with { RangeEnd = "" },
        // If both key and lease are missing, etcd 3.5 reports the key in a transaction, and 3.6 the lease.
        Operation.Put { IgnoreValue: true } put => put with { Lease = 0 },
        Operation.Put { IgnoreLease: true } put => put with { Lease = 0 },
        Operation.Txn nested => ForRealEtcd(nested, hasPut),
        _ => operation,
    };

    private static List<T> Many<T>(int count, Func<T> next) => Enumerable.Range(0, count).Select(_ => next()).ToList();
}
