namespace Keelson.ApiServer.Webhooks;

/// <summary>
/// Keeps requests from piling up in front of a webhook that has stopped answering. While it is open, a call is made if
/// no other is waiting, and otherwise one each second; the rest fail at once. The first call that does not time out
/// closes it, so a webhook that has come back is not kept waiting.
/// </summary>
internal sealed class CircuitBreaker
{
    /// <summary>This many timeouts in a row open it.</summary>
    public const int LateMax = 3;

    private static readonly TimeSpan TrialPause = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private int _late;
    private int _waiting;
    private long _lastBegun;

    public bool IsOpen => Volatile.Read(ref _late) >= LateMax;

    /// <summary>If it is true, <see cref="End"/> must follow.</summary>
    public bool TryBegin(TimeProvider time)
    {
        lock (_lock)
        {
            if (IsOpen && _waiting > 0 && time.GetElapsedTime(_lastBegun) < TrialPause)
            {
                return false;
            }

            _waiting++;
            _lastBegun = time.GetTimestamp();
            return true;
        }
    }

    /// <param name="isLate">Null if the call says nothing about the webhook: the client went away early.</param>
    /// <returns>Whether this call has opened or closed it.</returns>
    public bool End(bool? isLate)
    {
        lock (_lock)
        {
            bool wasOpen = IsOpen;
            _waiting--;
            _late = isLate is null ? _late : isLate.Value ? Math.Min(_late + 1, LateMax) : 0;
            return IsOpen != wasOpen;
        }
    }
}
