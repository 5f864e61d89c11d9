namespace Keelson.ApiServer.Requests;

/// <summary>Adds up waits. Those that overlap count once.</summary>
internal class WaitTime(TimeProvider time)
{
    private readonly Lock _lock = new();
    private int _open;
    private long _since;
    private TimeSpan _ended;

    /// <summary>Includes the waits in progress.</summary>
    public TimeSpan Total
    {
        get
        {
            lock (_lock)
            {
                return _open == 0 ? _ended : _ended + time.GetElapsedTime(_since);
            }
        }
    }

    /// <summary>Counts the time until the result is disposed of.</summary>
    public OpenWait Begin()
    {
        ChangeOpen(1);
        return new(this);
    }

    private void ChangeOpen(int change)
    {
        lock (_lock)
        {
            (_ended, _since) = (Total, time.GetTimestamp());
            _open += change;
        }
    }

    public readonly struct OpenWait(WaitTime? owner) : IDisposable
    {
        public void Dispose() => owner?.ChangeOpen(-1);
    }
}
