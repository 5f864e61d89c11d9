namespace Keelson.Store.Host.Backups;

/// <summary>
/// Finds the files that lead to a moment. Any member's timeline will do, but where timelines may disagree, a person has
/// to name one.
/// </summary>
internal sealed class MomentChoice
{
    /// <summary>Members whose clocks differ by less do not contradict each other.</summary>
    private static readonly TimeSpan SkewMax = TimeSpan.FromMinutes(1);

    private readonly string _place;
    private readonly long? _revision;
    private readonly DateTimeOffset _time;

    /// <summary>The timelines that began in time, the one that comes nearest to the moment first.</summary>
    private readonly TimelineListing[] _timelines;

    /// <exception cref="IOException">No timeline has the moment, or a person has to choose.</exception>
    public MomentChoice(string place, TimelineListing[] all, RestoreOptions options)
    {
        if (options is { AtTime: not null, AtRevision: not null })
        {
            throw new ArgumentException("expected a time or a revision to restore, found both", nameof(options));
        }

        _place = place;
        _revision = options.AtRevision?.Value;
        _time = options.AtTime ?? DateTimeOffset.MaxValue;
        if (all.Length == 0)
        {
            throw new IOException($"expected a continuous backup in {place}, found no timeline there");
        }

        _timelines =
        [
            .. all.Where(timeline => timeline.Moments.Any(IsNotAfter))
                .OrderByDescending(timeline => Before(timeline).Revision)
                .ThenByDescending(timeline => Before(timeline).Index)
                .ThenBy(timeline => Needed(timeline).Time),
        ];
        if (_revision is not null)
        {
            _timelines = Array.FindAll(_timelines, timeline => Reaches(timeline.Moments[^1]));
        }

        if (_timelines.Length == 0)
        {
            throw new IOException($"the backup does not have that moment. It has:{Describe(all)}");
        }

        if (Array.Exists(_timelines, MayDisagree))
        {
            throw new IOException(
                "the timelines may disagree: they are of several stores, or of one that went back or was started empty "
                + "before its restore, or of a copy that ran beside its original. Name the one to restore:"
                + Describe(_timelines));
        }

        // A history that a restore has abandoned has other writes at the same revisions, and can replace no piece.
        TimelineListing best = _timelines[0];
        _timelines = Array.FindAll(_timelines, other => !HasGoneBack(best, other));
    }

    /// <summary>Some member had this revision by the moment. One that was behind gives it a later time.</summary>
    public long RevisionMin => Before(_timelines[0]).Revision;

    /// <summary>A base and its changes; null if no timeline has all that the moment needs.</summary>
    public (TimelineListing Timeline, List<PieceName> Chain)? FindChain()
    {
        foreach (TimelineListing timeline in _timelines.OrderByDescending(each => Reaches(Needed(each))))
        {
            PieceName needed = Needed(timeline);
            // An idle store leaves entries without changes out of its backup.
            bool IsEnough(PieceName piece) => piece.Index >= needed.Index
                || (needed.Kind == PieceKind.Base && !IsNotAfter(needed) && piece.Revision == needed.Revision);
            foreach (List<PieceName> chain in timeline.Bases.Where(IsNotAfter).Reverse().Select(timeline.Follow))
            {
                if (needed.Revision >= RevisionMin && IsEnough(chain[^1]))
                {
                    int last = chain.FindIndex(piece => piece.Index >= needed.Index);
                    return (timeline, last < 0 ? chain : chain[..(last + 1)]);
                }
            }
        }

        return null;
    }

    /// <summary>Says why there is no chain, and what can be had instead.</summary>
    /// <param name="fault">The first piece that was found to be unusable, and why; null if none was.</param>
    /// <param name="findUnreadable">Tries pieces, since their names do not show another key or damage.</param>
    public IOException Refuse(string? fault, Func<TimelineListing, PieceName[], PieceName?> findUnreadable)
    {
        string cause = $"{fault ?? DescribeMissing(_timelines[0])}. Nothing was restored";
        while (_timelines.MaxBy(timeline => FindLast(timeline)?[^1].Revision ?? 0) is { } furthest
            && FindLast(furthest) is { } chain)
        {
            if (findUnreadable(furthest, [.. chain[0].ListParts(), .. chain[1..]]) is not { } unreadable)
            {
                return new IOException($"{cause}. The last moment that can be restored is "
                    + $"{chain[^1].DescribeMoment()}, in {furthest.Name}");
            }

            furthest.Exclude(unreadable);
        }

        return new IOException($"{cause}. No earlier moment can be restored either");
    }

    /// <summary>A restored store may begin while its original still writes.</summary>
    private static bool HasGoneBack(TimelineListing later, TimelineListing earlier)
    {
        (DateTimeOffset begun, PieceName end) = (later.Name.Begun, earlier.Moments[^1]);
        PieceName? before = begun > end.Time ? end : earlier.Moments.LastOrDefault(each => begun - each.Time > SkewMax);
        return later != earlier && later.FirstRevision < before?.Revision;
    }

    private bool IsNotAfter(PieceName piece) => _revision is null ? piece.Time <= _time : piece.Revision <= _revision;

    private bool Reaches(PieceName piece) => _revision is null ? piece.Time > _time : piece.Revision >= _revision;

    private PieceName Before(TimelineListing timeline) => timeline.Moments.Last(IsNotAfter);

    /// <summary>The piece that has the moment, or else the timeline's last: its store may have been idle.</summary>
    private PieceName Needed(TimelineListing timeline)
    {
        // A clock that was once ahead has given earlier pieces later times.
        int first = _revision is null ? Array.FindLastIndex(timeline.Moments, IsNotAfter) : 0;
        return timeline.Moments.Skip(first).FirstOrDefault(Reaches) ?? timeline.Moments[^1];
    }

    private List<PieceName>? FindLast(TimelineListing timeline) =>
        timeline.Bases.LastOrDefault(IsNotAfter) is { } start ? timeline.Follow(start) : null;

    private bool MayDisagree(TimelineListing other)
    {
        TimelineListing best = _timelines[0];
        if (other.Name.Source != best.Name.Source)
        {
            return true;
        }

        if (_revision is not null)
        {
            // A store that made this revision anew has begun its timeline after another had it.
            return other.FirstRevision < _revision
                && _timelines.Any(earlier => earlier != other && Needed(earlier).Time < other.Name.Begun);
        }

        return HasGoneBack(other, best) || RanBeside(other, best)
            || (Before(other).Revision < RevisionMin && Before(other).Time - Needed(best).Time > SkewMax);
    }

    /// <summary>
    /// A restored copy has the higher revisions, but its original may be the store that counts. A later entry with an
    /// earlier revision proves that the two have different logs, which a member that is only behind has not.
    /// </summary>
    private bool RanBeside(TimelineListing original, TimelineListing copy)
    {
        (PieceName last, PieceName first) = (Before(original), copy.Moments[0]);
        return last.Revision < first.Revision && last.Index > first.Index
            && last.Time - copy.Name.Begun > SkewMax && Before(copy).Time - last.Time < SkewMax;
    }

    private string DescribeMissing(TimelineListing timeline)
    {
        string folder = $"{_place}/{timeline.Name}";
        PieceName? start = timeline.Moments.LastOrDefault(piece => piece.Kind == PieceKind.Base && IsNotAfter(piece));
        if (start is null)
        {
            return $"{folder} has no base from before that moment";
        }

        if (start.ListParts().FirstOrDefault(part => !timeline.Has(part)) is { } missing)
        {
            return $"{folder}/{missing} is missing";
        }

        PieceName end = timeline.Follow(start)[^1];
        PieceName next = timeline.Moments.First(piece => piece.Index > end.Index);
        return $"the changes between {end} and {next} are missing from {folder}";
    }

    private string Describe(IEnumerable<TimelineListing> timelines) => string.Concat(
        from timeline in timelines
        orderby timeline.Name.Begun
        select $"\n  {_place}/{timeline.Name}{TimelineListing.Describe(timeline.ListSpans(), "    ")}");
}
