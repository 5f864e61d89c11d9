using Keelson.Base.Identity;

namespace Keelson.Store.Host.Backups;

/// <summary>What the names of a timeline's files say: which moments they lead to, and which files may go.</summary>
internal sealed class TimelineListing
{
    /// <summary>A base is due this often within the time of retention.</summary>
    public const int BasesPerRetention = 4;

    private readonly Dictionary<PieceName, long> _bytes;

    public TimelineListing(TimelineName name, IEnumerable<(string Name, long Bytes)> files)
    {
        Name = name;
        _bytes = [];
        foreach ((string file, long bytes) in files)
        {
            if (PieceName.Parse(file) is { } piece)
            {
                _bytes[piece] = bytes;
            }
        }

        Moments =
        [
            .. _bytes.Keys.Where(static piece => piece.Kind != PieceKind.Part)
                .OrderBy(static piece => piece.Index).ThenBy(static piece => piece.Time),
        ];
    }

    public TimelineName Name { get; }

    /// <summary>Bases and changes in the order of the log, whether or not they can be restored.</summary>
    public PieceName[] Moments { get; }

    /// <summary>All files in the order of the log.</summary>
    public IEnumerable<PieceName> Pieces => _bytes.Keys
        .OrderBy(static piece => piece.Index).ThenBy(static piece => piece.Kind).ThenBy(static piece => piece.Number);

    /// <summary>The bases that have all their parts, the oldest first.</summary>
    public PieceName[] Bases => Array.FindAll(
        Moments, piece => piece.Kind == PieceKind.Base && piece.ListParts().All(Has));

    /// <summary>The revision of the oldest base. Changes before it are those that a start has replayed.</summary>
    public long FirstRevision =>
        (Array.Find(Moments, static piece => piece.Kind == PieceKind.Base) ?? Moments[0]).Revision;

    public static TimelineListing Read(IBackupTarget target, TimelineName name) => new(name, target.List($"{name}"));

    /// <summary>Begins a line for each span.</summary>
    public static string Describe(IEnumerable<BackupSpan> spans, string indent) => string.Concat(
        from span in spans
        select $"\n{indent}{span.From:u} to {span.To:u}, revisions {span.FirstRevision} to {span.LastRevision}");

    public bool Has(PieceName piece) => _bytes.ContainsKey(piece);

    public long BytesOf(PieceName piece) => _bytes[piece];

    /// <summary>From now on, a damaged piece counts as a missing one.</summary>
    public void Exclude(PieceName piece) => _bytes.Remove(piece);

    /// <summary>A base, and the changes that follow it without a gap. They may overlap.</summary>
    public List<PieceName> Follow(PieceName start)
    {
        List<PieceName> chain = [start];
        foreach (PieceName piece in Moments)
        {
            long reached = chain[^1].Index;
            if (piece.Kind == PieceKind.Changes && piece.Number <= reached && reached < piece.Index && Has(piece))
            {
                chain.Add(piece);
            }
        }

        return chain;
    }

    public List<BackupSpan> ListSpans()
    {
        List<BackupSpan> spans = [];
        foreach (PieceName start in Bases)
        {
            PieceName end = Follow(start)[^1];
            var span = new BackupSpan(
                $"{Name}", start.Time, end.Time, new Revision(start.Revision), new Revision(end.Revision));
            if (spans is [.., var last] && last.LastRevision >= span.FirstRevision)
            {
                spans[^1] = last with { To = span.To, LastRevision = span.LastRevision };
            }
            else
            {
                spans.Add(span);
            }
        }

        return spans;
    }

    /// <summary>
    /// The oldest base that the moments since a time need. As many bases stay as that time usually takes, so that a
    /// clock which jumps ahead removes nothing early.
    /// </summary>
    public PieceName? FindOldestNeeded(DateTimeOffset since) =>
        Bases.SkipLast(BasesPerRetention).TakeWhile(start => start.Time <= since).LastOrDefault();

    /// <summary>
    /// What no restore from a base or a later one reads, and the parts of bases that were never finished. Bases come
    /// first, so that an interrupted removal leaves none without its parts or changes.
    /// </summary>
    /// <param name="oldest">Null to keep all bases.</param>
    public IEnumerable<PieceName> ListUnneeded(PieceName? oldest)
    {
        HashSet<(long, DateTimeOffset)> finished =
            [.. from piece in Moments where piece.Kind == PieceKind.Base select (piece.Index, piece.Time)];
        return from piece in _bytes.Keys
               where piece.Index < oldest?.Index
                   || (piece.Kind == PieceKind.Part && !finished.Contains((piece.Index, piece.Time)))
               orderby piece.Kind descending, piece.Index, piece.Number
               select piece;
    }
}
