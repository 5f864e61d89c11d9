using System.Buffers.Binary;
using Keelson.Raft.Log;
using static Keelson.Raft.Tests.Cluster.ViolationMessage;

namespace Keelson.Raft.Tests.Cluster;

/// <summary>
/// Checks the rule on which hosts rely (docs/raft.md, Forwarding). A forwarded proposal becomes an entry of the term in
/// which it was forwarded, at most once, and a refused proposal never becomes an entry.
/// </summary>
internal sealed class ForwardChecker
{
    private readonly Dictionary<long, Term> _made = [];
    private readonly HashSet<long> _handedOut = [];
    private readonly HashSet<long> _refused = [];
    private readonly HashSet<long> _committed = [];
    private readonly Dictionary<long, EntryId> _appended = [];
    private Term _last;

    public int CommittedCount => _committed.Count;

    public int RefusedCount => _refused.Count;

    /// <summary>Called when a proposal is forwarded.</summary>
    public void Made(long number, Term term) => _made.Add(number, term);

    /// <summary>Called when a leader's host receives a proposal.</summary>
    public void HandedOut(ForwardedProposal proposal)
    {
        if (_made.TryGetValue(proposal.Number, out Term term))
        {
            Assert.That(_handedOut.Add(proposal.Number), Is.True, $"{proposal.Number} is handed out twice");
            Assert.That(proposal.MadeIn, Is.EqualTo(term), $"{proposal.Number} keeps its term");
        }
    }

    /// <summary>Called when a member learns that its proposal was refused.</summary>
    public void Refused(RefusedProposal refused)
    {
        if (_made.TryGetValue(refused.Number, out Term term))
        {
            Assert.That(refused.Term, Is.EqualTo(term), $"{refused.Number} keeps its term");
            Assert.That(
                _appended, Does.Not.ContainKey(refused.Number), $"{refused.Number} was refused, but is in a log");
            _refused.Add(refused.Number);
        }
    }

    /// <summary>Called when a leader sends an entry.</summary>
    public void Appended(Entry entry)
    {
        if (NumberOf(entry) is not { } number)
        {
            return;
        }

        var id = new EntryId(entry.Index, entry.Term);
        _appended.TryAdd(number, id);
        Require(_appended[number] == id, $"{number} is in the log as {_appended[number]} and as {id}");
        Require(entry.Term == _made[number], $"{number} was made in term {_made[number]}, but has {entry.Term}");
        Require(!_refused.Contains(number), $"{number} was refused, but is in a log");
    }

    /// <summary>Called when the first member applies an entry.</summary>
    public void Committed(Entry entry)
    {
        if (NumberOf(entry) is { } number)
        {
            Appended(entry);
            Assert.That(_committed.Add(number), Is.True, $"{number} is committed twice");
            Assert.That(
                _made[number], Is.GreaterThanOrEqualTo(_last), $"{number} does not follow an entry of a later term");
        }

        _last = entry.Term;
    }

    private static long? NumberOf(Entry entry)
    {
        bool counts = entry.Kind == EntryKind.Normal && entry.Payload.Length >= sizeof(long);
        long number = counts ? BinaryPrimitives.ReadInt64LittleEndian(entry.Payload.Span) : 0;
        return number < 0 ? -number : null;
    }
}
