using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Raft.Membership;

namespace Keelson.StoreServer.CatchUp;

/// <summary>
/// Finds out which other members could send their state. A probe asks for a piece of a transfer that does not exist,
/// which costs nothing, and which every release answers. Any thread.
/// </summary>
internal sealed class StateSourceProbes(MemberId self, IClock clock, long freshMilliseconds, Action<StateMessage> send)
{
    /// <summary>Real transfers have odd numbers.</summary>
    private const ulong ProbeTransfer = 2;

    private readonly Lock _lock = new();
    private readonly SortedDictionary<MemberId, (bool IsSound, long Milliseconds)> _responses = [];

    /// <summary>The members that have just responded and know of no damage, in ascending order.</summary>
    public MemberId[] Sound => Find(isSound: true);

    public static bool IsProbe(StateMessage message) => message.Transfer == ProbeTransfer;

    /// <summary>The response of a member whose own state is damaged.</summary>
    public static StateMessage Refuse(StateMessage probe) =>
        probe with { Kind = StateMessageKind.Damaged, From = probe.To, To = probe.From };

    public void Probe(IEnumerable<MemberId> others)
    {
        foreach (MemberId other in others)
        {
            send(new StateMessage
            {
                Kind = StateMessageKind.Request,
                From = self,
                To = other,
                Transfer = ProbeTransfer,
                Number = 1,
            });
        }
    }

    public void Take(StateMessage response)
    {
        lock (_lock)
        {
            _responses[response.From] = (response.Kind == StateMessageKind.Gone, clock.MonotonicMilliseconds);
        }
    }

    /// <summary>Whether the sound members are a majority. Null if that depends on members that are silent.</summary>
    public bool? AreMajorityOf(Configuration configuration)
    {
        MemberId[] sound = Sound;
        MemberId[] damaged = [self, .. Find(isSound: false)];
        return configuration.Decide(member => damaged.Contains(member) ? false : sound.Contains(member) ? true : null);
    }

    private MemberId[] Find(bool isSound)
    {
        lock (_lock)
        {
            long since = clock.MonotonicMilliseconds - freshMilliseconds;
            return
            [
                .. from response in _responses
                   where response.Value.IsSound == isSound && response.Value.Milliseconds >= since
                   select response.Key,
            ];
        }
    }
}
