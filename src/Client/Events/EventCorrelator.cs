using Keelson.Objects.CoreV1;

namespace Keelson.Client.Events;

/// <summary>
/// Protects the server from a flood of events: a repeated event increments a count, many that differ only in their
/// message are combined, and an object that keeps causing events is limited to one every five minutes. The limits are
/// client-go's (tools/record/events_cache.go).
/// </summary>
internal sealed class EventCorrelator(TimeProvider time)
{
    private const int RememberedMax = 4096;
    private const int SimilarMax = 10;
    private const int Burst = 25;
    private const double PerSecond = 1.0 / 300;

    private static readonly TimeSpan SimilarWindow = TimeSpan.FromMinutes(10);

    private readonly LruCache<Similarity, SimilarEvents> _similar = new(RememberedMax);
    private readonly LruCache<(Similarity Of, string Message), Event> _written = new(RememberedMax);
    private readonly LruCache<EventSubject, TokenBucket> _limiters = new(RememberedMax);

    /// <returns>What to write: an event whose count is above 1 is there already. Null for nothing.</returns>
    public Event? Correlate(Event next)
    {
        var similarity = new Similarity(EventSubject.Of(next.InvolvedObject), next.Type, next.Reason);
        bool isCombined = ShouldAggregate(similarity, next.Message);
        // All combined events of a kind are the same event; its text is that of the last one.
        (Similarity, string) key = (similarity, isCombined ? "" : $"{next.InvolvedObject.FieldPath}\n{next.Message}");
        Event result = Follow(_written.Find(key), next);
        if (isCombined)
        {
            result.Message = "(combined from similar events): " + next.Message;
        }

        _written.Set(key, result);
        return MayWrite(similarity.Subject) ? result : null;
    }

    /// <summary>The event as the continuation of one that was written before, if there was one.</summary>
    private static Event Follow(Event? before, Event next)
    {
        Event result = next.Clone();
        if (before is not null)
        {
            result.Metadata.Name = before.Metadata.Name;
            result.FirstTimestamp = before.FirstTimestamp;
            result.Count = before.Count + 1;
        }

        return result;
    }

    /// <summary>
    /// Whether the message is new, and so many similar events came recently that they should be combined.
    /// </summary>
    private bool ShouldAggregate(Similarity similarity, string message)
    {
        SimilarEvents? known = _similar.Find(similarity);
        if (known is null || time.GetElapsedTime(known.Last) > SimilarWindow)
        {
            known = new SimilarEvents();
            _similar.Set(similarity, known);
        }

        known.Last = time.GetTimestamp();
        bool shouldAggregate = known.Texts.Count == SimilarMax - 1 && !known.Texts.Contains(message);
        if (!shouldAggregate)
        {
            known.Texts.Add(message);
        }

        return shouldAggregate;
    }

    private bool MayWrite(EventSubject subject)
    {
        TokenBucket? limiter = _limiters.Find(subject);
        if (limiter is null)
        {
            limiter = new TokenBucket(time, PerSecond, Burst);
            _limiters.Set(subject, limiter);
        }

        return limiter.TryTake();
    }

    private readonly record struct EventSubject(string Kind, string Namespace, string Name, string Uid)
    {
        public static EventSubject Of(ObjectReference reference) =>
            new(reference.Kind, reference.Namespace, reference.Name, reference.Uid);
    }

    private readonly record struct Similarity(EventSubject Subject, string Type, string Reason);

    private sealed class SimilarEvents
    {
        public HashSet<string> Texts { get; } = new(StringComparer.Ordinal);

        public long Last { get; set; }
    }
}
