using System.Collections.Concurrent;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft.Messages;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Keeps a member that starts empty from voting in a cluster in which it has run before. Before it hears a
/// candidate that has entries, it asks that one for the members. <see cref="DirectoryIds"/> does not suffice: a
/// candidate whose data is from before release 0.5.0 may know no directories yet. Any thread.
/// </summary>
internal sealed class FirstVoteGuard(PeerNetwork network, MemberId self, TimeSpan timeout, TimeProvider time)
{
    /// <summary>True for a candidate that does not know this member; false while it is asked, or if it does.</summary>
    private readonly ConcurrentDictionary<MemberId, bool> _cleared = new();

    /// <summary>False if the message must be dropped. Candidates ask again.</summary>
    public bool Allows(Message message)
    {
        if (message.Kind is not (MessageKind.PreVote or MessageKind.Vote) || message.Previous.Index.Value == 0
            || !network.IsEmpty)
        {
            return true;
        }

        if (_cleared.TryAdd(message.From, false))
        {
            _ = AskAsync(message.From);
        }

        return _cleared.GetValueOrDefault(message.From);
    }

    private async Task AskAsync(MemberId candidate)
    {
        if (await ListMembersAsync(candidate) is not { } list)
        {
            _cleared.TryRemove(candidate, out _);
        }
        else if (network.IsEmpty && list.Members.Any(each => each.ID == self.Value && QuorumRules.IsStarted(each)))
        {
            network.NoteDistrust();
        }
        else
        {
            _cleared[candidate] = true;
        }
    }

    private async Task<MemberListResponse?> ListMembersAsync(MemberId candidate)
    {
        using var deadline = new CancellationTokenSource(timeout, time);
        try
        {
            var request = new PeerRequest(PeerRequestKind.MemberList, default);
            PeerResponse response = await network.CallAsync(candidate, request, deadline.Token);
            return response.Status.IsOK ? MemberListResponse.Parser.ParseFrom(response.Message.Span) : null;
        }
        catch (Exception exception) when (exception
            is PeerUnreachableException or IOException or OperationCanceledException)
        {
            return null;
        }
    }
}
