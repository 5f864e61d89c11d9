using Keelson.Raft.Log;
using Keelson.Raft.Membership;
using Keelson.Raft.Messages;
using Keelson.Raft.Tests.Scenarios;
using static Keelson.Raft.Tests.Cluster.Numbers;

namespace Keelson.Raft.Tests.Cluster;

/// <summary>
/// Member 1 of a cluster whose other members the test plays, so that it can send any message at any moment. Each method
/// does the host's work afterwards, and returns the messages that the member has sent.
/// </summary>
internal sealed class ScriptedMember
{
    /// <summary>The election timeout with the default options, including the random delay of 8 ticks.</summary>
    public const int TimeoutTicks = 18;

    public ScriptedMember(int voters = 3, RaftOptions? options = null)
        : this(FirstStart(voters), options)
    {
    }

    public ScriptedMember(RaftStart start, RaftOptions? options = null)
    {
        Core = new RaftCore(options ?? Defaults, start, new ConstantRandom(5));
    }

    public static RaftOptions Defaults => new() { Self = Member(1) };

    public RaftCore Core { get; }

    /// <summary>While this is set, no write completes.</summary>
    public bool DiskStalls { get; set; }

    public List<Entry> Applied { get; } = [];

    public List<ReadPermit> Reads { get; } = [];

    public List<EntryRange> Recalls { get; } = [];

    public static RaftStart FirstStart(int voters = 3) =>
        new(default, default, Configuration.Of(Enumerable.Range(1, voters).Select(Member)), default, []);

    /// <summary>The leader of term 1. All members have acknowledged its first entry.</summary>
    public static ScriptedMember Leading(int voters = 3, RaftOptions? options = null)
    {
        var leader = new ScriptedMember(voters, options);
        leader.Win();
        leader.Acknowledge([.. Enumerable.Range(2, voters - 1)]);
        return leader;
    }

    /// <summary>A follower of member 2 in term 2. It holds entries 1 to 4 of term 1, and has committed two.</summary>
    public static ScriptedMember Following(RaftOptions? options = null)
    {
        var follower = new ScriptedMember(options: options);
        follower.Receive(Appends.From(leader: 2, member: 1, term: 2, default, 1, 1, 1, 1) with { Commit = At(2) });
        return follower;
    }

    /// <summary>A message to this member in its current term.</summary>
    public Message From(int member, MessageKind kind) =>
        new() { Kind = kind, From = Member(member), To = Core.Self, Term = Core.Term };

    /// <summary>A snapshot from member 2, in which member 4 has replaced member 3.</summary>
    public Message Snapshot(long index, long term) => From(2, MessageKind.Snapshot) with
    {
        Previous = Appends.Id(index, term),
        Configuration = Configuration.Of(Members(1, 2, 4)),
    };

    public MemberProgress ProgressOf(int member) => Core.Progress.Single(each => each.Member == Member(member));

    public List<Message> Receive(Message message)
    {
        Core.Step(message);
        return Run();
    }

    /// <summary>The members acknowledge the log as it is now.</summary>
    public List<Message> Acknowledge(params int[] members) => AcknowledgeThrough(Core.Last.Index, members);

    public List<Message> AcknowledgeThrough(LogIndex index, params int[] members) =>
        [.. members.SelectMany(member => Receive(From(member, MessageKind.AppendResponse) with { Index = index }))];

    /// <summary>Lets time pass. The given members respond to a heartbeat after each tick.</summary>
    public List<Message> Tick(int ticks, params int[] responding)
    {
        var sent = new List<Message>();
        for (int tick = 0; tick < ticks; tick++)
        {
            Core.Tick();
            sent.AddRange(Run());
            sent.AddRange(responding.SelectMany(member => Receive(From(member, MessageKind.HeartbeatResponse))));
        }

        return sent;
    }

    /// <summary>Lets time pass until the member asks for pre-votes, and returns the number of ticks.</summary>
    public int TickUntilCampaign() =>
        Enumerable.Range(1, 100).First(_ => Tick(1).Exists(message => message.Kind == MessageKind.PreVote));

    /// <summary>Wins the next term with all votes. Nobody has acknowledged an entry of that term yet.</summary>
    public void Win()
    {
        Term term = Core.Term.Next;
        Tick(TimeoutTicks);
        foreach (MessageKind kind in new[] { MessageKind.PreVoteResponse, MessageKind.VoteResponse })
        {
            foreach (MemberId voter in Core.Configuration.Voters.Where(voter => voter != Core.Self))
            {
                Receive(new Message { Kind = kind, From = voter, To = Core.Self, Term = term });
            }
        }

        Assert.That(Core.Role, Is.EqualTo(RaftRole.Leader));
    }

    public List<Message> Propose()
    {
        Assert.That(Core.Propose(Core.Term, new byte[1], out _), Is.EqualTo(ProposalResult.Appended));
        return Run();
    }

    public List<Message> Read(long token)
    {
        Core.RequestRead(token);
        return Run();
    }

    /// <summary>Proposes the same change for each of the members, and returns the result.</summary>
    public ProposalResult Change(ChangeKind kind, params int[] members)
    {
        MemberChange[] changes = [.. members.Select(member => new MemberChange(kind, Member(member)))];
        ProposalResult result = Core.ProposeConfiguration(Core.Term, changes, default, out _);
        Run();
        return result;
    }

    public List<Message> Run()
    {
        var sent = new List<Message>();
        while (Core.TakeReady() is { } ready)
        {
            sent.AddRange(ready.Messages);
            Applied.AddRange(ready.Committed);
            Reads.AddRange(ready.Reads);
            Recalls.AddRange(ready.Recalls);
            if (ready.Write > 0 && !DiskStalls)
            {
                Core.Persisted(ready.Write);
            }
        }

        return sent;
    }
}
