using BenchmarkDotNet.Attributes;
using Keelson.Store.Requests;

namespace Keelson.Bench.Micro.Benchmarks;

/// <summary>Reading requests.</summary>
public class CodecBenchmarks
{
    private readonly byte[] _put = MicroData.Put(1);
    private readonly byte[] _range = MicroData.Range();
    private readonly byte[] _txn = MicroData.Txn(1);

    [Benchmark]
    public bool ParsePut() => Keelson.Store.Requests.PutRequest.TryParse(_put, out _);

    [Benchmark]
    public bool ParseRange() => Keelson.Store.Requests.RangeRequest.TryParse(_range, out _);

    /// <summary>Validation, which reads every part.</summary>
    [Benchmark]
    public bool CheckTxn() => RequestValidator.CheckTxn(_txn, RequestLimits.Default) == Keelson.Store.StoreError.None;
}
