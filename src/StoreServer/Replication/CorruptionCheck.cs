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
/// etcd compares hashes of the whole history (3.5, etcdserver/corrupt.go). That needs a full scan, so it does so only
/// at the start, when compacting or on request. This check costs two small messages per member and second.
/// </remarks>
internal sealed class CorruptionCheck(MemberId self, AppliedHashes applied, Action<Message> send)
{
    private readonly SortedDictionary<MemberId, ulong> _said = [];
    private LogIndex _asked;
    private Message? _question;

    /// <summary>Whether a majority has a different state from this member's.</summary>
    public bool IsOutvoted { get; private set; }

    /// <summary>All members responded and no hash has a majority, so the correct state is unknown.</summary>
    public bool IsUndecided { get; private set; }

    /// <summary>On the leader: starts a comparison, unless nothing has changed since the last one.</summary>
    public void Ask(Term term, Configuration configuration)
    {
        LogIndex index = applied.Last;
        List<MemberId> others = [.. configuration.Members.Where(member => member != self)];
        bool isKnown = index == _asked && others.TrueForAll(_said.ContainsKey);
        if (isKnown || others.Count == 0 || applied.Find(index) is not { } hash)
        {
            return;
        }

        _asked = index;
        _said.Clear();
        _said[self] = hash;
        others.ForEach(member => Send(MessageKind.StateHash, member, term, (index, hash)));
    }

    public void Take(Message message, Configuration configuration)
    {
        if (message.Kind == MessageKind.StateHash)
        {
            _question = message;
            Answer();
        }
        else if (message.Index == _asked && _said.ContainsKey(self))
        {
            _said[message.From] = message.Incarnation;
            Judge(message.Term, configuration);
        }
    }

    /// <summary>Responds to the leader's question once this member has applied the entry.</summary>
    public void Answer()
    {
        if (_question is not { } question || applied.Last < question.Index)
        {
            return;
        }

        _question = null;
        if (applied.Find(question.Index) is not { } hash)
        {
            return;
        }

        if (question.Rejected)
        {
            IsOutvoted |= hash != question.Incarnation;
        }
        else
        {
            Send(MessageKind.StateHashResponse, question.From, question.Term, (question.Index, hash));
        }
    }

    private void Judge(Term term, Configuration configuration)
    {
        foreach (ulong hash in _said.Values.Distinct().Where(HasMajority))
        {
            IsOutvoted |= _said[self] != hash;
            foreach (MemberId wrong in _said.Keys.Where(member => member != self && _said[member] != hash))
            {
                Send(MessageKind.StateHash, wrong, term, (_asked, hash), isVerdict: true);
            }

            return;
        }

        IsUndecided |= configuration.Members.Where(configuration.IsVoter).All(_said.ContainsKey);

        bool HasMajority(ulong hash) => configuration.Decide(
            member => _said.TryGetValue(member, out ulong other) ? other == hash : null) == true;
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
