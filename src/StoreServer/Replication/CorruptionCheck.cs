using Keelson.Base.Identity;
using Keelson.Raft.Membership;
using Keelson.Raft.Messages;

namespace Keelson.StoreServer.Replication;

/// <summary>
/// Detects members whose state differs from the cluster's, because of damaged memory, a damaged disk or a bug. Applying
/// the same log gives the same state, and a running hash over all results stands for it. Regularly the leader sends the
/// hash of its state after some entry, and the others respond with theirs. A member that the majority contradicts is
/// corrupt, even if it is the leader. Owned by the commit loop.
/// </summary>
/// <remarks>
/// etcd compares hashes of the whole revision history (3.5, etcdserver/corrupt.go). That needs a full scan, so it does
/// so only at the start, when compacting or on request. This check costs two small messages per member and second.
/// </remarks>
internal sealed class CorruptionCheck(MemberId self, AppliedHashes applied, Action<Message> send)
{
    private readonly SortedDictionary<MemberId, ulong> _hashes = [];
    private LogIndex _checkedIndex;
    private Message? _request;

    /// <summary>Whether a majority has a different state from this member's.</summary>
    public bool IsOutvoted { get; private set; }

    /// <summary>All members responded and no hash has a majority, so the correct state is unknown.</summary>
    public bool IsUndecided { get; private set; }

    /// <summary>On the leader: starts a comparison, unless nothing has changed since the last one.</summary>
    public void Start(Term term, Configuration configuration)
    {
        LogIndex index = applied.Last;
        List<MemberId> others = [.. configuration.Members.Where(member => member != self)];
        bool isKnown = index == _checkedIndex && others.TrueForAll(_hashes.ContainsKey);
        if (isKnown || others.Count == 0 || applied.Find(index) is not { } hash)
        {
            return;
        }

        _checkedIndex = index;
        _hashes.Clear();
        _hashes[self] = hash;
        others.ForEach(member => Send(MessageKind.StateHash, member, term, (index, hash)));
    }

    public void Take(Message message, Configuration configuration)
    {
        if (message.Kind == MessageKind.StateHash)
        {
            _request = message;
            Respond();
        }
        else if (message.Index == _checkedIndex && _hashes.ContainsKey(self))
        {
            _hashes[message.From] = message.Incarnation;
            Evaluate(message.Term, configuration);
        }
    }

    /// <summary>Responds to the leader's request once this member has applied the entry.</summary>
    public void Respond()
    {
        if (_request is not { } request || applied.Last < request.Index)
        {
            return;
        }

        _request = null;
        if (applied.Find(request.Index) is not { } hash)
        {
            return;
        }

        if (request.Rejected)
        {
            IsOutvoted |= hash != request.Incarnation;
        }
        else
        {
            Send(MessageKind.StateHashResponse, request.From, request.Term, (request.Index, hash));
        }
    }

    private void Evaluate(Term term, Configuration configuration)
    {
        foreach (ulong hash in _hashes.Values.Distinct().Where(HasMajority))
        {
            IsOutvoted |= _hashes[self] != hash;
            foreach (MemberId wrong in _hashes.Keys.Where(member => member != self && _hashes[member] != hash))
            {
                Send(MessageKind.StateHash, wrong, term, (_checkedIndex, hash), isVerdict: true);
            }

            return;
        }

        IsUndecided |= configuration.Members.Where(configuration.IsVoter).All(_hashes.ContainsKey);

        bool HasMajority(ulong hash) => configuration.Decide(
            member => _hashes.TryGetValue(member, out ulong other) ? other == hash : null) == true;
    }

    private void Send(
        MessageKind kind, MemberId member, Term term, (LogIndex Index, ulong Hash) state, bool isVerdict = false) =>
        send(new Message
        {
            Kind = kind,
            From = self,
            To = member,
            Term = term,
            Index = state.Index,
            Incarnation = state.Hash,
            Rejected = isVerdict,
        });
}
