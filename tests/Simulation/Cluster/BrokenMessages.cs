using Keelson.Base.Identity;
using Keelson.Raft.Log;
using Keelson.Raft.Messages;

namespace Keelson.Simulation.Cluster;

/// <summary>Planted faults: messages of a member that violates a rule of Raft.</summary>
internal static class BrokenMessages
{
    public static Message Of(ClusterCanary canary, Message message) => (canary, message.Kind) switch
    {
        (ClusterCanary.GrantsEveryVote, MessageKind.VoteResponse or MessageKind.PreVoteResponse) =>
            message with { Rejected = false },
        (ClusterCanary.AcknowledgesWhatItLacks, MessageKind.AppendResponse) when message.Rejected =>
            message with { Rejected = false, Hint = default },
        (ClusterCanary.CommitsTooEarly, MessageKind.Append) =>
            message with { Commit = new LogIndex(message.Previous.Index.Value + message.Entries.Count) },
        (ClusterCanary.ChangesEntries, MessageKind.Append) when message.To.Value == 1 =>
            message with { Entries = [.. message.Entries.Select(Change)] },
        (ClusterCanary.NeverHandsOver, MessageKind.TimeoutNow) =>
            message with { Term = new Term(message.Term.Value - 1) },
        _ => message,
    };

    /// <summary>Flips the last bit of a batch, which belongs to the number of its last call.</summary>
    private static Entry Change(Entry entry)
    {
        if (entry.Kind != EntryKind.Normal || entry.Payload.IsEmpty)
        {
            return entry;
        }

        byte[] payload = entry.Payload.ToArray();
        payload[^1] ^= 1;
        return entry with { Payload = payload };
    }
}
