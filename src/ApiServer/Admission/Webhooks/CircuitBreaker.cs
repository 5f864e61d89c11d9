namespace Keelson.ApiServer.Admission.Webhooks;

/// <summary>
/// Keeps requests from piling up in front of a webhook that has stopped answering. While it is open, a call is made if
/// no other is waiting, and otherwise one each second; the rest fail at once. The first call that does not time out
/// closes it, so a webhook that has come back is not kept waiting.
/// </summary>
internal sealed class CircuitBreaker
{
    /// <summary>This many timeouts in a row open it.</summary>
    public const int TimeoutsMax = 3;

    private static readonly TimeSpan TrialInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private int _timeouts;
    private int _waiting;
    private long _lastStarted;

    public bool IsOpen => Volatile.Read(ref _timeouts) >= TimeoutsMax;

    /// <summary>If the result is true, <see cref="End"/> must follow.</summary>
    public bool TryBegin(TimeProvider time)
    {
        lock (_lock)
        {
            if (IsOpen && _waiting > 0 && time.GetElapsedTime(_lastStarted) < TrialInterval)
            {
                return false;
            }

            _waiting++;
            _lastStarted = time.GetTimestamp();
            return true;
        }
    }

    /// <param name="isTimeout">Null if the call says nothing about the webhook: the client went away early.</param>
    /// <returns>Whether this call has opened or closed it.</returns>
    public bool End(bool? isTimeout)
    {
        lock (_lock)
        {
            bool wasOpen = IsOpen;
            _waiting--;
            if (isTimeout is { } hasTimedOut)
            {
                _timeouts = hasTimedOut ? Math.Min(_timeouts + 1, TimeoutsMax) : 0;
            }

            return IsOpen != wasOpen;
        }
    }
}
