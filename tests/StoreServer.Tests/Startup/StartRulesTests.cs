using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft.Log;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Startup;

namespace Keelson.StoreServer.Tests.Startup;

/// <summary>The member under test is m1, of a cluster whose flags name m1, m2 and m3.</summary>
internal sealed class StartRulesTests
{
    private static readonly StoreServerOptions Flags = new()
    {
        Name = "m1",
        InitialCluster = $"m1={Url(1)},m2={Url(2)},m3={Url(3)}",
        InitialAdvertisePeerUrls = [Url(1)],
        ListenPeerUrls = [Url(1)],
    };

    private static readonly Generation First = new(11, GenerationKind.Founded, Began: 100, Backup: 0);
    private static readonly Generation Refounded = new(13, GenerationKind.Founded, Began: 200, Backup: 0);
    private static readonly Generation Restore = new(15, GenerationKind.Restored, Began: 200, Backup: 7);
    private static readonly Generation Force = new(17, GenerationKind.Forced, Began: 200, Backup: 0);

    private static readonly MemberFacts Empty = new(Flags);
    private static readonly MemberFacts Used = FactsOf(Of(1) with { HasLeader = false });
    private static readonly MemberFacts Working = FactsOf(Of(1));
    private static readonly MemberFacts Restored = FactsOf(Unused(1, Restore)) with { Content = new(true, false, 7) };

    private static readonly MemberReport Leader = Of(2) with { Leads = true };
    private static readonly MemberReport Without =
        Leader with { Members = [Started(2), Started(3)], Removed = [Id(1)] };
    private static readonly MemberReport Expecting =
        Without with { Members = [new Member(Listed(1)) { ID = 99 }, .. Without.Members] };

    private static readonly MemberFacts WithoutLog = FactsOf(Unused(1, First)) with { Loss = "" };

    /// <summary>The leader of another cluster, in which m1 has run with the same flags.</summary>
    private static readonly MemberReport Neighbour = Leader with
    {
        Cluster = new ClusterId(5),
        Self = Id(9),
        Generation = Refounded,
        Members = [Started(1), Started(8), Started(9)],
        Foundable = [Leader.Cluster],
    };

    private static IEnumerable<TestCaseData> WithoutIdentity()
    {
        MemberFacts joining = new(Flags with { InitialClusterState = "existing" });
        MemberFacts alone = new(Flags with { InitialCluster = $"m1={Url(1)}" });
        MemberFacts told = Empty with { Verdict = new StartVerdict(StartCase.Forgetful, "", Url(2)) };
        MemberFacts replica = new(Flags with { Replicas = ["m1", "m2", "m3"] });
        Survey gone = Hears(new MemberReport(), new MemberReport());
        Survey called = Hears() with { Replies = [new PeerReply(Url(2), Leader, IsNamed: false)] };
        yield return Case("silence", StartCase.Founder, Empty, Hears());
        yield return Case("not asked yet", StartCase.Listening, Empty, Survey.None);
        yield return Case("alone, not asked yet", StartCase.Listening, alone, Survey.None);
        yield return Case("default flags", StartCase.Founder, new(new StoreServerOptions()), Survey.None);
        yield return Case("a founder", StartCase.Cofounder, Empty, Hears(Unused(2, First)));
        yield return Case("existing, a founder", StartCase.NoResponse, joining, Hears(Unused(2, First)));
        yield return Case("a founder and a member", StartCase.Forgetful, Empty, Hears(Unused(2, Refounded), Of(3)));
        yield return Case("has run", StartCase.Forgetful, Empty, Hears(Leader));
        yield return Case("existing, has run", StartCase.Forgetful, joining, Hears(Leader));
        yield return Case(
            "other token", StartCase.Forgetful, new(Flags with { InitialClusterToken = "x" }), Hears(Leader));
        yield return Case("called", StartCase.Forgetful, alone, called);
        MemberFacts moved = new(Flags with { InitialCluster = $"m1={Url(1)},m4={Url(4)}" });
        Survey formerCalls = called with
        {
            Replies = [new PeerReply(Url(2), Leader with { Foundable = [Leader.Cluster] }, IsNamed: false)],
        };
        yield return Case("moved, called by its former cluster", StartCase.Founder, moved, formerCalls);
        MemberFacts introduced = new(Flags with { InitialCluster = "", Introducers = [Url(4)] });
        yield return Case("introduced, called by its former cluster", StartCase.NoResponse, introduced, called);
        yield return Case(
            "called by another name", StartCase.Founder, new(Flags with { Name = "x", InitialCluster = "" }), called);
        yield return Case(
            "stale own URL", StartCase.Forgetful, new(Flags with { InitialAdvertisePeerUrls = [Url(9)] }),
            Hears(Leader) with { Echoes = [Url(1)] });
        yield return Case("told, then silence", StartCase.NoMajority, told, Hears(new MemberReport()));
        yield return Case("told, then all empty", StartCase.Founder, told, gone);
        yield return Case("added", StartCase.Added, Empty, Hears(Expecting));
        yield return Case("not added", StartCase.NotAdded, joining, Hears(Without));
        yield return Case(
            "listed only by a stale member", StartCase.NotAdded, joining,
            Hears(
                Without with { Generation = Force, Lineage = [First.Id], IsSuccessor = true },
                Of(3) with { HasLeader = false }));
        yield return Case("an old list", StartCase.NoMajority, joining, Hears(Without with { HasLeader = false }));
        yield return Case("replica, one silent", StartCase.Listening, replica, Hears(new MemberReport()));
        yield return Case("replica, all empty", StartCase.Founder, replica, gone);
        yield return Case("replica, not listed", StartCase.Applicant, replica, Hears(Without));
        yield return Case("off", StartCase.ReplacementOff, new(Flags with { ReplacesMembers = false }), Hears(Leader));
        yield return Case("runs", StartCase.SecondProcess, Empty, new() { Replies = [new PeerReply(Url(1), Of(1))] });
        yield return Case("was alone", StartCase.WrongData, Empty with { Content = StoreContent.Used }, Hears());
    }

    private static IEnumerable<TestCaseData> InItsGeneration()
    {
        MemberReport dismissing = Expecting with { Dismissed = [Id(1)] };
        MemberReport other = Leader with { Committed = new(new EntryId(new LogIndex(5), new Term(3)), []) };
        MemberFacts removed = Used with { Verdict = new StartVerdict(StartCase.Removed, "", null) };
        MemberReport alone = other with { Members = [Started(2)] };
        yield return Case("intact", StartCase.Intact, Used, Survey.None);
        yield return Case("damaged", StartCase.Damaged, Used with { HasDamage = true }, Survey.None);
        yield return Case("lost log", StartCase.Forgetful, Used with { Loss = "" }, Hears(Leader));
        yield return Case("lost log, silence", StartCase.NoMajority, Used with { Loss = "" }, Hears());
        yield return Case("set back to its start", StartCase.Forgetful, FactsOf(Unused(1, First)), Hears(Leader));
        yield return Case("replaced", StartCase.Replaced, Used, Hears(Expecting));
        yield return Case("its successor removed", StartCase.Removed, Used, Hears(Without));
        yield return Case("removed, another added", StartCase.Removed, Used, Hears(dismissing));
        yield return Case("removed, then silence", StartCase.Removed, removed, Hears());
        yield return Case("told to rejoin", StartCase.Applicant, removed with { WantsRejoin = true }, Hears(Without));
        yield return Case("the leader differs", StartCase.Diverged, Used, Hears(other));
        MemberReport grown = Of(1) with { Members = [.. Leader.Members, Started(4), Started(5)] };
        yield return Case("a leader from when it was alone", StartCase.Intact, Used, Hears(alone));
        yield return Case("a leader from before growth", StartCase.Intact, FactsOf(grown), Hears(other));
        yield return Case(
            "set back to when alone", StartCase.Diverged, FactsOf(Of(1) with { Members = [Started(1)] }), Hears(other));
        yield return Case("a follower differs", StartCase.Intact, Used, Hears(other with { Leads = false }));
        MemberFacts forced = Used with { IsRunning = false, Options = Flags with { ForceNewCluster = true } };
        yield return Case("forced", StartCase.Forced, forced, Hears());
        yield return Case("forced restore", StartCase.WrongData, Restored with { Options = forced.Options }, Hears());
        yield return Case("forced beside its cluster", StartCase.Forced, forced, Hears(Leader));
        MemberFacts again = forced with
        {
            Own = forced.Own with { Generation = Force },
            Peers = [new Peer(Id(2), [Url(2)])],
        };
        MemberReport voter = Of(2) with { Generation = Force, HasLeader = false };
        yield return Case("flag left, not asked yet", StartCase.Listening, again, Survey.None);
        yield return Case("flag left, a leader", StartCase.Intact, again, Hears(Leader with { Generation = Force }));
        yield return Case("flag left, an election", StartCase.Intact, again, Hears(voter, voter with { Self = Id(3) }));
        yield return Case("forced again, a minority", StartCase.Forced, again, Hears(voter));
        yield return Case("forced again, silence", StartCase.Forced, again, Hears());
    }

    private static IEnumerable<TestCaseData> BesideARestore()
    {
        MemberReport restored = Of(2) with { Generation = Restore, Lineage = [First.Id], IsSuccessor = true };
        MemberReport renamed = restored with { Cluster = new ClusterId(5), Members = [Started(2)] };
        MemberFacts master = Working with { Options = Flags with { IsUnattended = true } };
        MemberReport forced = Without with { Generation = Force, Lineage = [First.Id], IsSuccessor = true };
        yield return Case("restored", StartCase.Superseded, Working, Hears(restored));
        yield return Case(
            "restored by a slow clock", StartCase.Superseded, Working,
            Hears(restored with { Generation = Restore with { Began = 50 } }));
        yield return Case(
            "restored twice", StartCase.Superseded, Working, Hears(restored with { Lineage = [3, First.Id] }));
        MemberFacts lasting = FactsOf(Of(1) with { SinceFirstLeader = TimeSpan.FromSeconds(60) });
        yield return Case("restored a moment ago", StartCase.Superseded, lasting, Hears(restored));
        yield return Case(
            "restarted before this cluster worked", StartCase.Superseded, lasting,
            Hears(restored with { SinceRestart = TimeSpan.FromSeconds(61) }));
        yield return Case(
            "restarted while this cluster worked", StartCase.Rivalled, lasting,
            Hears(restored with { SinceRestart = TimeSpan.FromSeconds(3) }));
        yield return Case("a restored master", StartCase.Superseded, master, Hears(renamed));
        yield return Case("forced without it", StartCase.LeftOut, Working, Hears(forced));
        yield return Case("another, forced", StartCase.Rivalled, Working, Hears(forced with { Lineage = [3] }));
        yield return Case("another's backup", StartCase.Rivalled, master, Hears(restored with { Lineage = [3] }));
        yield return Case("a copy", StartCase.Rivalled, master, Hears(restored with { IsSuccessor = false }));
        yield return Case("a drill with its own token", StartCase.Rivalled, Working, Hears(renamed));
        yield return Case("not working", StartCase.Rivalled, Working, Hears(restored with { HasLeader = false }));
        Survey elsewhere = Hears() with { Replies = [new(Url(9), renamed with { Self = Id(9) })] };
        yield return Case("a drill elsewhere", StartCase.Intact, master, elsewhere);
        yield return Case(
            "the stale one", StartCase.Rivalled, FactsOf(restored with { Self = Id(1) }), Hears(Leader));
        MemberFacts inherited = FactsOf(Of(1) with { Generation = default, Lineage = [21, 23] });
        yield return Case("generation 0", StartCase.Superseded, inherited, Hears(restored with { Lineage = [23] }));
        yield return Case(
            "another's generation 0", StartCase.Rivalled, inherited, Hears(restored with { Lineage = [] }));
        MemberReport sibling = restored with { Lineage = [] };
        yield return Case("no proof, no majority", StartCase.Outnumbered, Used, Hears(sibling, sibling));
    }

    private static IEnumerable<TestCaseData> AmongRestored()
    {
        MemberReport earlier = Of(2) with { Generation = Restore with { Id = 3, Began = 50 } };
        yield return Case("same backup, earlier", StartCase.Cofounder, Restored, Hears(Unused(2, earlier.Generation)));
        yield return Case("same backup, later", StartCase.Intact, Restored, Hears(Unused(2, Restore with { Id = 99 })));
        yield return Case(
            "other backup", StartCase.Intact, Restored, Hears(Unused(2, earlier.Generation with { Backup = 9 })));
        yield return Case("same backup, last time", StartCase.Rivalled, Restored, Hears(earlier));
        MemberReport missed = earlier with { Members = [Listed(1), Started(2), Started(3)], HasLeader = false };
        MemberFacts misled = FactsOf(Unused(1, earlier.Generation)) with { Content = Restored.Content };
        yield return Case("same backup, late", StartCase.Cofounder, Restored, Hears(missed));
        Survey again = Hears(missed, Unused(3, Restore with { Id = 99 }));
        yield return Case("same backup, missed last time", StartCase.Rivalled, Restored, again);
        yield return Case("same backup, joined last time's", StartCase.Cofounder, misled, again);
        Survey slow = Hears(missed, Unused(3, Restore with { Id = 99, Began = 10 }));
        yield return Case("same backup, again by a slow clock", StartCase.Cofounder, misled, slow);
        yield return Case("restored alone", StartCase.Outnumbered, Restored, Hears(Leader, Of(3)));
    }

    private static IEnumerable<TestCaseData> BesideAFounding()
    {
        MemberReport mistaken =
            Of(1) with { Generation = Refounded, Members = [Started(1), Listed(2), Started(3)], IsYoung = true };
        MemberFacts serving = FactsOf(mistaken);
        MemberReport survivor = Of(2) with { HasLeader = false };
        MemberReport other = survivor with { Cluster = new ClusterId(5) };
        yield return Case("no entries", StartCase.FalseStart, FactsOf(Unused(1, Refounded)), Hears(survivor));
        yield return Case(
            "not named yet", StartCase.FalseStart,
            FactsOf(mistaken with { Members = [Listed(1), Listed(2), Listed(3)], Directories = [(Id(1), 1)] }),
            Hears(survivor));
        yield return Case("serving", StartCase.FalseStart, serving, Hears(survivor));
        yield return Case("came late", StartCase.FalseStart, FactsOf(mistaken with { Founders = [] }), Hears(survivor));
        yield return Case(
            "with flags that the other has seen", StartCase.FalseStart, serving,
            Hears(other with { Foundable = [mistaken.Cluster] }));
        MemberReport replaced = mistaken with { Members = [Started(1), Listed(2), new Member(Started(3)) { ID = 99 }] };
        yield return Case("one replaced", StartCase.FalseStart, FactsOf(replaced), Hears(survivor));
        yield return Case("with new flags", StartCase.Rivalled, serving, Hears(other));
        yield return Case(
            "with new flags, beside a leader", StartCase.Rivalled, serving, Hears(other with { HasLeader = true }));
        yield return Case(
            "declared existing", StartCase.Rivalled,
            serving with { Options = Flags with { InitialClusterState = "existing" } }, Hears(survivor));
        yield return Case(
            "the other has only one of its machines", StartCase.Rivalled, serving,
            Hears(Leader with { Members = [Started(2), Started(3)] }));
        yield return Case(
            "the other is its copy", StartCase.Rivalled, serving, Hears(survivor with { Lineage = [Refounded.Id] }));
        yield return Case(
            "one removed", StartCase.Rivalled, FactsOf(replaced with { Dismissed = [Id(3)] }), Hears(survivor));
        yield return Case("long ago", StartCase.Rivalled, FactsOf(mistaken with { IsYoung = false }), Hears(Leader));
        yield return Case(
            "by all", StartCase.Rivalled, FactsOf(mistaken with { Members = Leader.Members }), Hears(survivor));
        MemberReport theirs = mistaken with { Members = [Listed(1), Started(2), Started(3)] };
        yield return Case("the others' false start", StartCase.Intact, Used, Hears(theirs, theirs));
        MemberReport sharing = theirs with { Cluster = new ClusterId(5) };
        yield return Case(
            "its store is not open yet", StartCase.Intact, Used with { IsRunning = false }, Hears(sharing, sharing));
        MemberFacts added = FactsOf(Unused(1, Refounded) with { Founders = [], Cluster = new ClusterId(5) });
        yield return Case(
            "just added, called by its former cluster", StartCase.Rivalled, added,
            Hears() with { Replies = [new PeerReply(Url(2), Leader, IsNamed: false)] });
    }

    private static IEnumerable<TestCaseData> ToldToRejoin()
    {
        MemberFacts told = Used with { WantsRejoin = true, IsRunning = false };
        MemberFacts emptied = Empty with { WantsRejoin = true };
        MemberReport stranger = Without with { Cluster = new ClusterId(5), Generation = Refounded };
        yield return Case("a neighbour", StartCase.NoMajority, told, Hears(stranger));
        yield return Case("emptied, a neighbour", StartCase.NoMajority, emptied, Hears(stranger));
        yield return Case(
            "the cluster that it has left", StartCase.NoMajority, told,
            Hears(stranger with { Members = Leader.Members }));
        yield return Case("a named neighbour", StartCase.Applicant, told with { RejoinsAt = Url(2) }, Hears(stranger));
        yield return Case("not the named one", StartCase.NoMajority, told with { RejoinsAt = Url(3) }, Hears(Without));
        yield return Case(
            "a neighbour with a machine that kept its flags", StartCase.NoMajority, told,
            Hears(stranger with { Foundable = [Leader.Cluster] }));
        MemberReport drill = Without with { Generation = Restore, Lineage = [First.Id] };
        yield return Case("a drill with its ID", StartCase.NoMajority, told, Hears(drill));
        yield return Case("its successor", StartCase.Applicant, told, Hears(drill with { IsSuccessor = true }));
        yield return Case("emptied, its own", StartCase.Applicant, emptied, Hears(Leader));
        MemberReport forced = stranger with { Generation = Force, IsSuccessor = true };
        yield return Case("emptied, a forced neighbour", StartCase.NoMajority, emptied, Hears(forced));
        yield return Case(
            "after etcd, its forced peer", StartCase.Applicant, emptied with { NotedCluster = forced.Cluster },
            Hears(forced));
        MemberReport listing = stranger with { Members = Leader.Members };
        yield return Case("emptied, the cluster that it has left", StartCase.NoMajority, emptied, Hears(listing));
        yield return Case(
            "emptied, the cluster in which it ran with these flags", StartCase.Applicant, emptied,
            Hears(listing with { Foundable = [Leader.Cluster] }));
        yield return Case("added by hand", StartCase.Added, told, Hears(stranger with { Members = Expecting.Members }));
    }

    private static IEnumerable<TestCaseData> ListedTwice()
    {
        MemberFacts told = Empty with { WantsRejoin = true };
        MemberReport other = Neighbour;
        Survey early = Hears(Leader) with { SinceFirstCluster = TimeSpan.Zero };
        yield return Case("another may call", StartCase.Listening, Empty, early);
        yield return Case("told, another may call", StartCase.Listening, told, early);
        yield return Case("named, at once", StartCase.Applicant, told with { RejoinsAt = Url(2) }, early);
        yield return Case("its own, at once", StartCase.Forgetful, Used with { Loss = "" }, early);
        yield return Case("added, at once", StartCase.Added, Empty, early with { Replies = Hears(Expecting).Replies });
        yield return Case("twice", StartCase.Contested, Empty, Called(other));
        yield return Case("twice, told", StartCase.Contested, told, Called(other));
        yield return Case("twice, named", StartCase.Applicant, told with { RejoinsAt = Url(9) }, Called(other));
        yield return Case(
            "twice, other flags", StartCase.Contested, Empty, Called(other with { Foundable = [new(5)] }));
        yield return Case("twice, one elects", StartCase.Contested, Empty, Called(other with { HasLeader = false }));
        yield return Case("twice, by a copy", StartCase.Contested, Empty, Called(other with { Lineage = [First.Id] }));
        MemberFacts replica = new(Flags with { Replicas = ["m1", "m2", "m3"] });
        yield return Case("twice, a replica", StartCase.Contested, replica, Called(other));
        MemberFacts master = new(Flags with { IsUnattended = true, Introducers = [Url(2)] });
        yield return Case("twice, a master's store", StartCase.Contested, master with { Loss = "" }, Called(other));
        yield return Case("twice, a master with a token", StartCase.Applicant, master, Called(other));
        Survey silent = Hears(Leader) with { EarlierReplies = [new PeerReply(Url(9), other)] };
        yield return Case("twice, then silence", StartCase.Contested, Empty, silent);
        PeerReply removing = new(Url(8), other with { Members = [Started(8), Started(9)], Seen = new LogIndex(20) });
        yield return Case(
            "twice, then removed", StartCase.Forgetful, Empty, silent with { Replies = [.. silent.Replies, removing] });
        MemberFacts noted = Empty with { Verdict = new(StartCase.Contested, "", Url(2)) };
        yield return Case("noted, then by one", StartCase.Contested, noted, Hears(Leader));
        yield return Case("noted, then by none", StartCase.Contested, noted, Hears());
        yield return Case("noted, then added", StartCase.Added, noted, Hears(Expecting));
        MemberReport adding = other with { Members = Expecting.Members, Foundable = [new(5)] };
        yield return Case("noted, then added by a caller", StartCase.Added, noted, Called(adding));
        MemberFacts chosen = noted with { WantsRejoin = true, RejoinsAt = Url(9) };
        yield return Case("noted, then named", StartCase.Applicant, chosen, Called(other));
        MemberReport left = other with { Members = [Started(1), Started(2), Started(9)], Foundable = [new(5)] };
        yield return Case("and by a leftover", StartCase.Forgetful, Empty, Called(left with { HasLeader = false }));
        Survey founding = Hears() with { Replies = [new PeerReply(Url(9), left, IsNamed: false)] };
        yield return Case("only by one that two have left", StartCase.Founder, Empty, founding);
        PeerReply expecting = new(Url(2), Expecting with { Founders = [new(Expecting.FindAt([$"{Url(1)}"])!.ID)] });
        Survey restored = Hears() with { Replies = [expecting, new PeerReply(Url(9), other, IsNamed: false)] };
        yield return Case("twice, unused in a restore", StartCase.Contested, Empty, restored);
        MemberReport successor = Leader with { Generation = Restore, Lineage = [First.Id], IsSuccessor = true };
        yield return Case("by a successor too", StartCase.Forgetful, Empty, Hears(successor, Of(3)));
        yield return Case("lost log, only by another", StartCase.NoMajority, WithoutLog, Hears(other));
    }

    [TestCaseSource(nameof(ListedTwice))]
    [TestCaseSource(nameof(ToldToRejoin))]
    [TestCaseSource(nameof(WithoutIdentity))]
    [TestCaseSource(nameof(InItsGeneration))]
    [TestCaseSource(nameof(BesideARestore))]
    [TestCaseSource(nameof(AmongRestored))]
    [TestCaseSource(nameof(BesideAFounding))]
    public StartCase Decide(MemberFacts facts, Survey survey) => StartRules.Decide(facts, survey).Case;

    [TestCase(StartCase.Replaced, false, ExpectedResult = false)]
    [TestCase(StartCase.Diverged, false, ExpectedResult = true)]
    [TestCase(StartCase.FalseStart, true, ExpectedResult = true)]
    public bool Join_KeepsOnlyWhatTheClusterMayLack(StartCase verdict, bool isOtherGeneration)
    {
        MemberReport cluster = Expecting with { Generation = isOtherGeneration ? Restore : First };
        StartDecision decision = StartRules.Decide(Used with { Verdict = new(verdict, "", null) }, Hears(cluster));
        Assert.That(decision.Case, Is.EqualTo(StartCase.Added));
        return decision.KeepsWrites;
    }

    [Test]
    public void Rejoin_WhileOnlyACopyHasALeader_WaitsForItsOwnGeneration_AndSaysHowToJoinTheCopy()
    {
        MemberFacts told = Used with { WantsRejoin = true, IsRunning = false, Path = "/data" };
        Survey survey = Hears(Without with { Generation = Restore }, Without with { HasLeader = false, Leads = false });
        StartDecision decision = StartRules.Decide(told, survey);

        Assert.That(decision.Witness!.Report.Generation, Is.EqualTo(First));
        Assert.That(
            StartAdvice.OtherCluster(told, survey, decision.Witness),
            Does.Contain($"`keelson store rejoin /data --peer-url {Url(2)}`"));
    }

    [Test]
    public void Rejoin_AfterARestoreWithAnotherToken_NamesThatCluster_NotAStranger()
    {
        MemberFacts told = Used with { WantsRejoin = true, IsRunning = false, Path = "/data" };
        MemberReport restored =
            Without with { Cluster = new ClusterId(6), Generation = Restore, IsSuccessor = true, Lineage = [First.Id] };
        Survey survey = Hears(Neighbour with { Members = [Started(9)] }, restored);

        Assert.That(StartRules.Decide(told, survey).Witness, Is.Null, "it may be a drill");
        Assert.That(
            StartAdvice.OtherCluster(told, survey, home: null),
            Does.Contain($"`keelson store rejoin /data --peer-url {Url(3)}`"));
    }

    [Test]
    public void Alarm_AmongTwoRivals_NamesTheOneAtAMembersAddress()
    {
        MemberFacts alone = FactsOf(Of(1) with { HasLeader = false, Members = [Started(1), Started(3), Started(4)] });
        MemberReport restored = Without with { Cluster = new ClusterId(6), Generation = Restore, Self = Id(3) };

        StartDecision decision =
            StartRules.Decide(alone, Hears(Neighbour with { Members = [Started(9)] }, restored));

        Assert.That(decision.Case, Is.EqualTo(StartCase.Rivalled));
        Assert.That(decision.Reason, Does.Contain($"--peer-url {Url(3)}"));
    }

    [Test]
    public void Join_OfTwoClustersThatExpectIt_TakesTheOneThatHasAddedIt([Values(50, 500)] long began)
    {
        MemberReport adding = Expecting with { Cluster = new(5), Generation = Refounded with { Began = began } };
        StartDecision decision = StartRules.Decide(Empty, Hears(Leader, adding));
        Assert.That((decision.Case, decision.Witness!.Report.Cluster), Is.EqualTo((StartCase.Added, adding.Cluster)));
    }

    [Test]
    public void Start_EmptiedAndListedTwice_PrintsACommandForEachCluster_AndNotesThatItHasRun()
    {
        StartDecision decision = StartRules.Decide(Empty with { Path = "/data" }, Called(Neighbour));

        Assert.That(decision.Reason, Does.Contain($"m2, m3, run `keelson store rejoin /data --peer-url {Url(2)}`"));
        Assert.That(decision.Reason, Does.Contain($"m8, m9, run `keelson store rejoin /data --peer-url {Url(9)}`"));
        Assert.That((decision.Place, decision.Postponed!.IsVerdict), Is.EqualTo(((Member?)null, true)));
    }

    [Test]
    public void Start_ListedTwice_NeedsAChoice_UnlessOneMayBeAFalseStart([Values] bool isYoung)
    {
        MemberReport founded = Neighbour with
        {
            Members = Expecting.Members,
            Founders = [.. Expecting.Members.Select(static member => new MemberId(member.ID))],
            IsYoung = isYoung,
        };
        StartDecision decision = StartRules.Decide(Empty, Called(founded));
        Assert.That((decision.Case, decision.NeedsChoice), Is.EqualTo((StartCase.Contested, !isYoung)));
    }

    [Test]
    public void Start_WithoutItsLogAndListedTwice_ReturnsToItsOwnGeneration([Values(3ul, 99ul)] ulong other)
    {
        Survey survey = Hears(Leader, Neighbour with { Generation = Refounded with { Id = other } });
        StartDecision decision = StartRules.Decide(WithoutLog, survey);
        Assert.That((decision.Case, decision.Witness!.Report.Generation), Is.EqualTo((StartCase.Forgetful, First)));
    }

    [Test]
    public void FirstStart_OfARestoredMember_MakesACopyIfItsClusterWorks()
    {
        MemberFacts alone = FactsOf(Unused(1, Restore) with { Members = [Listed(1)], Founders = [Id(1)] })
            with
        { Content = Restored.Content };
        MemberReport[] electing = [Of(2) with { HasLeader = false }, Of(3) with { HasLeader = false }];
        bool? IsCopy(params MemberReport[] heard) => StartRules.Decide(alone, Hears(heard)).Succession?.Urls is { } urls
            ? urls.Count == 0
            : null;

        Assert.That(StartRules.Decide(alone, Survey.None).Case, Is.EqualTo(StartCase.Listening));
        Assert.That(IsCopy(), Is.False, "silence");
        Assert.That(IsCopy(electing[0]), Is.False, "a survivor without a majority");
        Assert.That(IsCopy(Without), Is.False, "a cluster that does not expect it");
        Assert.That(IsCopy(Leader), Is.True);
        Assert.That(IsCopy(electing), Is.True);
        Assert.That(IsCopy(Leader with { Generation = Restore with { Id = 19 } }), Is.True, "with the same data");
        Assert.That(StartRules.Decide(alone with { Succession = Succession.Copy }, Hears()).Succession, Is.Null);
    }

    [Test]
    public void LaterStart_OfASuccessor_MakesACopyIfItsFormerClusterWorksAgain()
    {
        MemberReport own = Of(1) with { Generation = Restore, HasLeader = false };
        MemberFacts successor = FactsOf(own) with { IsRunning = false, Succession = Succession.At(Used) };
        Survey fellow = Hears(Leader with { Generation = Restore }) with { Waited = TimeSpan.Zero };

        Assert.That(StartRules.Decide(successor, Survey.None).Case, Is.EqualTo(StartCase.Listening));
        Assert.That(StartRules.Decide(successor, Hears()).Succession!.Urls, Is.Not.Empty);
        Assert.That(StartRules.Decide(successor, Hears(Leader)).Succession!.Urls, Is.Empty);
        Assert.That(StartRules.Decide(successor, fellow), Is.EqualTo(new StartDecision(StartCase.Intact)));
    }

    [TestCase(3, true, true)]
    [TestCase(3, false, false)]
    [TestCase(61, true, false)]
    [TestCase(null, true, false)]
    public void Successor_ThatRestartedWithoutANetwork_IsACopyIfItsFormerClusterWasWorking(
        int? seconds, bool hasLeader, bool isCopy)
    {
        MemberReport own = Of(1) with
        {
            Generation = Restore,
            Lineage = [First.Id],
            IsSuccessor = true,
            SinceRestart = seconds * TimeSpan.FromSeconds(1),
        };
        MemberReport old = Leader with { HasLeader = hasLeader, SinceFirstLeader = TimeSpan.FromSeconds(60) };
        (own, old) = (Send(own), Send(old));

        Assert.That(Succession.TurnsOutACopy(FactsOf(own), Hears(old)), Is.EqualTo(isCopy));

        static MemberReport Send(MemberReport report) => MemberReportCodec.Decode(MemberReportCodec.Encode(report));
    }

    [Test]
    public void LaterStart_OfAForcedMember_StaysTheSuccessorBesideTheOldMajority()
    {
        MemberFacts forced = FactsOf(Of(1) with { Generation = Force, HasLeader = false }) with
        {
            IsRunning = false,
            Succession = Succession.At(Used),
        };

        Assert.That(StartRules.Decide(forced, Hears(Leader)), Is.EqualTo(new StartDecision(StartCase.Intact)));
    }

    [Test]
    public void ForcedStart_OfACopy_StaysACopyWhileItsClusterWorks([Values] bool hasStarted)
    {
        MemberFacts copy = Restored with
        {
            Options = Flags with { ForceNewCluster = true },
            Origin = Restored.Origin! with { FirstMembers = [Id(1)] },
            Succession = hasStarted ? Succession.Copy : null,
        };
        StartDecision beside = StartRules.Decide(copy, Hears(Leader));

        Assert.That((beside.Case, beside.Succession), Is.EqualTo((StartCase.Forced, Succession.Copy)));
        Assert.That(StartRules.Decide(copy, Hears()).Succession!.Urls, Is.Not.Empty);
    }

    [Test]
    public void Cases_AreTheRowsOfTheManual_AndAllAreTested()
    {
        string page = Path.Combine(Path.GetDirectoryName(SourceFile())!, "../../../docs/members.md");
        IEnumerable<string> rows =
            from line in File.ReadLines(page)
            let cells = line.Split('|', StringSplitOptions.TrimEntries)
            where cells is [_, _, _, _, ['`', ..], _]
            select $"{cells[3].Split("**")[1]} {cells[4].Trim('`')}";
        StartCase[] all = Enum.GetValues<StartCase>();
        Assert.That(rows, Is.EqualTo(all.Select(static each => $"{new StartDecision(each).Step} {each}")));
        IEnumerable<TestCaseData> tests =
        [
            .. WithoutIdentity(), .. InItsGeneration(), .. BesideARestore(), .. AmongRestored(), .. BesideAFounding(),
            .. ListedTwice(),
        ];
        Assert.That(tests.Select(static test => test.ExpectedResult).Distinct(), Is.EquivalentTo(all));
    }

    private static TestCaseData Case(string name, StartCase expected, MemberFacts facts, Survey survey) =>
        new TestCaseData(facts, survey).Returns(expected).SetArgDisplayNames(name);

    /// <summary>The reports of m2 and m3, after a long wait and a trip through their encoding.</summary>
    private static Survey Hears(params MemberReport[] reports) => new()
    {
        Replies =
        [
            .. reports.Select(static (report, position) =>
                new PeerReply(Url(position + 2), MemberReportCodec.Decode(MemberReportCodec.Encode(report)))),
        ],
        Waited = TimeSpan.FromMinutes(1),
        SinceFirstCluster = TimeSpan.FromMinutes(1),
    };

    /// <summary>The leader in the flags responds, and so does m9, which is known only because it has called.</summary>
    private static Survey Called(MemberReport caller) =>
        Hears() with { Replies = [.. Hears(Leader).Replies, new PeerReply(Url(9), caller, IsNamed: false)] };

    private static MemberFacts FactsOf(MemberReport own) => new(Flags)
    {
        Origin = MemberOrigin.Of(Flags) with { Generation = own.Generation },
        Own = own,
        IsRunning = own.HasEntries,
        Content = new StoreContent(HasFiles: true, own.HasEntries, Backup: 0),
    };

    private static MemberReport Of(int member) => Unused(member, First) with
    {
        Members = [Started(1), Started(2), Started(3)],
        Committed = new CommittedTerms(new EntryId(new LogIndex(9), new Term(2)), []),
        HasEntries = true,
        HasPast = true,
        HasLeader = true,
    };

    private static MemberReport Unused(int member, Generation generation) => MemberOrigin.Of(Flags).ToReport() with
    {
        Self = Id(member),
        Generation = generation,
        Members = [Listed(1), Listed(2), Listed(3)],
    };

    private static Member Listed(int member) => PeerUrls.ToMember(new Peer(Id(member), [Url(member)]));

    private static Member Started(int member) => new(Listed(member)) { Name = $"m{member}" };

    private static MemberId Id(int member) => NodeIdentity.MemberOf([$"{Url(member)}"], Flags.InitialClusterToken);

    private static EndpointUrl Url(int member) => EndpointUrl.Parse($"http://127.0.1.{member}:2380", out _)!;

    private static string SourceFile([System.Runtime.CompilerServices.CallerFilePath] string path = "") => path;
}
