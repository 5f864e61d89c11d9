namespace Keelson.Bench.Scale.Clients;

/// <summary>A number that any thread may change.</summary>
internal sealed class Counter
{
    private long _value;

    public long Value => Interlocked.Read(ref _value);

    public void Add(long amount = 1) => Interlocked.Add(ref _value, amount);

    /// <summary>Returns the number and resets it.</summary>
    public long Take() => Interlocked.Exchange(ref _value, 0);
}
