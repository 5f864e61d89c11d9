namespace Keelson.Simulation.Cluster;

/// <summary>
/// Checks log matching (Raft, section 5.3): an entry with a certain index and term is the same in all logs, and so are
/// all entries before it. Every written entry is compared with the first one under this index and term, and so is the
/// term of its predecessor. The rest follows by induction.
/// </summary>
internal sealed class LogMatching
{
    private readonly Dictionary<(long Index, long Term), (ulong Hash, long? PreviousTerm)> _written = [];

    /// <summary>Records an entry that a member writes.</summary>
    /// <param name="hash">Hash of its bytes.</param>
    /// <param name="previousTerm">Term of the previous entry in this log; null if the log begins here.</param>
    /// <exception cref="InvalidOperationException">Another entry has the same index and term.</exception>
    public void Observe(long index, long term, ulong hash, long? previousTerm)
    {
        if (!_written.TryGetValue((index, term), out (ulong Hash, long? PreviousTerm) known))
        {
            _written.Add((index, term), (hash, previousTerm));
            return;
        }

        bool follows = known.PreviousTerm is null || previousTerm is null || known.PreviousTerm == previousTerm;
        if (known.Hash != hash || !follows)
        {
            throw new InvalidOperationException(
                $"entry {index} of term {term} is written twice: {known.Hash:x} behind term {known.PreviousTerm}, "
                + $"and {hash:x} behind term {previousTerm}");
        }

        _written[(index, term)] = (hash, known.PreviousTerm ?? previousTerm);
    }
}
