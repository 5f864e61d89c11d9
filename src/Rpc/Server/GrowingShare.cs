namespace Keelson.Rpc.Server;

/// <summary>
/// The share of the response memory that one response uses. It grows with the response, whose size was unknown when it
/// was admitted.
/// </summary>
public sealed class GrowingShare(AdmissionGate gate) : IDisposable
{
    /// <summary>
    /// Other responses count only if they hold more than this fraction of the memory, because some response is always
    /// being sent.
    /// </summary>
    private const int OthersDivisor = 8;

    private long _held;

    /// <summary>Whether no memory is free and other responses need some of it.</summary>
    public bool IsTooMuch => gate.Free <= 0 && gate.Capacity - gate.Free - _held > gate.Capacity / OthersDivisor;

    /// <summary>Sets the current size of the response.</summary>
    public void Set(long share)
    {
        long more = share - _held;
        _held = share;
        if (more > 0)
        {
            gate.Take(more);
        }
        else if (more < 0)
        {
            gate.GiveBack(-more);
        }
    }

    public void Dispose() => Set(0);
}
