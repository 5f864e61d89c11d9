namespace Keelson.StoreServer.Membership;

/// <summary>How fast one member confirms what it is sent, in milliseconds. Used under a lock.</summary>
internal sealed class AppendLatency
{
    private long _begun;
    private double _sum;
    private double _squares;

    public long Successes { get; private set; }

    public long Failures { get; private set; }

    public double Current { get; private set; }

    public double Minimum { get; private set; }

    public double Maximum { get; private set; }

    public double Average => Successes == 0 ? 0 : _sum / Successes;

    public double StandardDeviation =>
        Successes == 0 ? 0 : Math.Sqrt(Math.Max(0, (_squares / Successes) - (Average * Average)));

    /// <summary>Called when something is sent; further sends before the response are not measured.</summary>
    public void Begin(long timestamp) => _begun = _begun == 0 ? timestamp : _begun;

    public void End(TimeProvider time)
    {
        if (_begun == 0)
        {
            return;
        }

        Current = time.GetElapsedTime(_begun).TotalMilliseconds;
        _begun = 0;
        Minimum = Successes == 0 ? Current : Math.Min(Minimum, Current);
        Maximum = Math.Max(Maximum, Current);
        _sum += Current;
        _squares += Current * Current;
        Successes++;
    }

    public void Fail()
    {
        Failures++;
        _begun = 0;
    }

    public AppendLatency Copy() => (AppendLatency)MemberwiseClone();
}
