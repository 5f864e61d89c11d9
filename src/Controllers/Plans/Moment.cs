namespace Keelson.Controllers.Plans;

/// <summary>
/// When a plan is made. The date is for writing into objects. Durations go by a clock that nobody sets: a date that
/// jumps must not end a job or evict a pod, nor put either off.
/// </summary>
internal sealed class Moment
{
    private readonly IReadOnlyDictionary<DateTimeOffset, TimeSpan>? _known;
    private Dictionary<DateTimeOffset, TimeSpan>? _asked;

    /// <param name="date">By the clock that can be set.</param>
    /// <param name="elapsed">By the other one.</param>
    /// <param name="known">The <see cref="Asked"/> of the last plan for the same object.</param>
    public Moment(DateTimeOffset date, TimeSpan elapsed, IReadOnlyDictionary<DateTimeOffset, TimeSpan>? known = null) =>
        (Date, Elapsed, _known) = (date, elapsed, known);

    public DateTimeOffset Date { get; }

    /// <summary>Since some beginning that stays the same while the controller runs.</summary>
    public TimeSpan Elapsed { get; }

    /// <summary>The dates whose age was asked for, with their <see cref="Elapsed"/>; null if there are none.</summary>
    public IReadOnlyDictionary<DateTimeOffset, TimeSpan>? Asked => _asked;

    public static implicit operator DateTimeOffset(Moment moment) => moment.Date;

    /// <summary>For a clock that is never set.</summary>
    public static implicit operator Moment(DateTimeOffset date) => new(date, date - DateTimeOffset.UnixEpoch);

    /// <summary>
    /// The age of a date in an object. Dates are compared only when one is seen for the first time, which is all that
    /// a controller can do after its start; one in the future counts from then.
    /// </summary>
    public TimeSpan Since(DateTimeOffset stored)
    {
        if (_known is null || !_known.TryGetValue(stored, out TimeSpan then))
        {
            then = stored < Date ? Elapsed - (Date - stored) : Elapsed;
        }

        (_asked ??= [])[stored] = then;
        return Elapsed - then;
    }
}
