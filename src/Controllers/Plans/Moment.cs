namespace Keelson.Controllers.Plans;

/// <summary>
/// The time at which a plan is made. The wall clock time is for writing into objects. Durations use a monotonic clock:
/// a clock jump must not end a job or evict a pod, nor delay either.
/// </summary>
internal sealed class Moment
{
    private readonly IReadOnlyDictionary<DateTimeOffset, TimeSpan>? _known;
    private Dictionary<DateTimeOffset, TimeSpan>? _queried;

    /// <param name="date">By the wall clock.</param>
    /// <param name="elapsed">By the monotonic clock.</param>
    /// <param name="known">The <see cref="Queried"/> of the last plan for the same object.</param>
    public Moment(DateTimeOffset date, TimeSpan elapsed, IReadOnlyDictionary<DateTimeOffset, TimeSpan>? known = null) =>
        (Date, Elapsed, _known) = (date, elapsed, known);

    public DateTimeOffset Date { get; }

    /// <summary>Monotonic time since an origin that stays fixed while the controller runs.</summary>
    public TimeSpan Elapsed { get; }

    /// <summary>The dates whose age was queried, with their <see cref="Elapsed"/>; null if there are none.</summary>
    public IReadOnlyDictionary<DateTimeOffset, TimeSpan>? Queried => _queried;

    public static implicit operator DateTimeOffset(Moment moment) => moment.Date;

    /// <summary>For a wall clock that never jumps.</summary>
    public static implicit operator Moment(DateTimeOffset date) => new(date, date - DateTimeOffset.UnixEpoch);

    /// <summary>
    /// The age of a timestamp in an object. It is compared with the wall clock only when first seen, which is all that
    /// a newly started controller can do; a future timestamp counts from then.
    /// </summary>
    public TimeSpan Since(DateTimeOffset stored)
    {
        if (_known is null || !_known.TryGetValue(stored, out TimeSpan then))
        {
            then = stored < Date ? Elapsed - (Date - stored) : Elapsed;
        }

        (_queried ??= [])[stored] = then;
        return Elapsed - then;
    }
}
