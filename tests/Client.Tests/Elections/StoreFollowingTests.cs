using Keelson.Client.Elections;
using Keelson.Objects.CoordinationV1;

namespace Keelson.Client.Tests.Elections;

/// <summary>Goal: masters write their leases rarely, take over as fast as with short ones, and never overlap.</summary>
public sealed class StoreFollowingTests
{
    [Test]
    public void StoresLeader_WritesEveryFiveSeconds_AndKeepsOtherProgramsOut() => WithLeader(async masters =>
    {
        masters.Start("external", isMaster: false);
        masters.Server.Writes.Clear();
        await masters.PassAsync(100);

        Assert.That(masters.Server.Writes, Has.Count.EqualTo(20));
        Assert.That(masters.Leaders, Is.EqualTo(["a"]));
    });

    [Test]
    public void LeaderThatIsCutOff_IsFollowedByTheStoresNext([Values("b", "c")] string next) =>
        WithLeader(async masters =>
        {
            masters.CutOff.Add("a");
            masters.Elect(next);
            await masters.PassAsync(3 + 1.1);

            Assert.That(masters.Leaders, Is.EqualTo(["a", next]));
            Assert.That(StoreFollowing.TermOf(masters.Lease), Is.EqualTo(2));
        });

    [Test]
    public void LeaderThatIsCutOff_IsAlsoFollowedWhileAnArbiterLeads() => WithLeader(async masters =>
    {
        masters.CutOff.Add("a");
        masters.Elect(null);
        await masters.PassAsync(3 + 2.2);

        Assert.That((masters.Leaders.Count, masters.Lease.Spec.LeaseDurationSeconds), Is.EqualTo((2, 3)));
    });

    [Test]
    public void LeaderThatHangs_WhileItsMemberLeads_IsReplaced_AndOfferedTheLeaseOnlyOnceByEach() =>
        WithLeader(async masters =>
        {
            masters.CutOff.Add("a");
            await masters.PassAsync(19);
            Assert.That(masters.Leaders, Has.Count.EqualTo(2));

            await masters.PassAsync(1000);
            Assert.That(masters.Leaders, Has.Count.InRange(3, 4));
            Assert.That(masters.Working, Is.EqualTo(1));
        });

    [Test]
    public void Leader_MakesWay_OnlyForAStoresLeaderThatLasts() => WithLeader(async masters =>
    {
        foreach (string next in (string[])["b", "c", "b", "c"])
        {
            masters.Elect(next);
            await masters.PassAsync(25);
            Assert.That((masters.Leaders.Count, masters.Lease.Spec.LeaseDurationSeconds), Is.EqualTo((1, 3)));
        }

        await masters.PassAsync(7);
        Assert.That(masters.Leaders, Is.EqualTo(["a", "c"]));
    });

    [Test]
    public void DeletedLease_IsWrittenAgainByItsHolder_InTheSameTerm([Values] bool isTied) =>
        WithLeader(async masters =>
        {
            masters.CutOff.Add("a");
            masters.Elect("b");
            await masters.PassAsync(5);
            masters.CutOff.Clear();
            masters.Elect(isTied ? "b" : null);
            for (int deletion = 0; deletion < 20; deletion++)
            {
                await masters.PassAsync(1.13);
                masters.Server.Remove(new ObjectKey("kube-system", "test"));
            }

            await masters.PassAsync(1);
            Assert.That(masters.Leaders, Is.EqualTo(["a", "b"]));
            Assert.That(masters.Lease.Spec.LeaseTransitions, Is.EqualTo(1));
        });

    [Test]
    public void DeletedLease_OfAHolderThatIsCutOff_IsTakenWhenItWouldHaveEnded() => WithLeader(async masters =>
    {
        masters.CutOff.Add("a");
        masters.Server.Remove(new ObjectKey("kube-system", "test"));
        masters.Elect("b");
        await masters.PassAsync(3 + 1.1);

        Assert.That(masters.Leaders, Is.EqualTo(["a", "b"]));
    });

    [Test]
    public void OlderMaster_MakesTheLeaseShortAgain() => WithLeader(async masters =>
    {
        masters.AddOlderMaster();
        await masters.PassAsync(0.6);

        Assert.That(masters.Lease.Spec.LeaseDurationSeconds, Is.EqualTo(3));
        Assert.That(StoreFollowing.TermOf(masters.Lease), Is.Null);
    });

    /// <summary>client-go replaces only the spec of a lease that it takes.</summary>
    [Test]
    public void LeaseOfAnotherProgram_LastsAsLongAsItSays_ThoughItStillHasTheAnnotation() => WithLeader(async masters =>
    {
        Lease taken = masters.Lease.Clone();
        taken.Spec.HolderIdentity = "external";
        await new ApiClient(masters.Server).UpdateAsync(taken);
        await masters.PassAsync(3.1);
        Assert.That(masters.Working, Is.Zero);

        masters.Elect("b");
        await masters.PassAsync(11);
        Assert.That(masters.Leaders, Is.EqualTo(["a"]));
    });

    [Test]
    public void NeverTwoLeaders([Range(1, 20)] int seed) => VirtualThread.Run(async time =>
    {
        var random = new Random(seed);
        await using var masters = new ElectedMasters(time)
        {
            DelaySeconds = () => random.NextDouble() * (random.Next(40) == 0 ? 8 : 0.2),
        };
        string?[] leaders = ["a", "b", "c", null];
        Array.ForEach(["a", "b", "c", "external"], name => masters.Start(name, isMaster: name != "external"));
        for (int term = 0; term < 100; term++)
        {
            masters.Elect(leaders[random.Next(leaders.Length)]);
            await masters.PassAsync(random.NextDouble() * 20);
        }

        Assert.That(masters.WorkingMax, Is.EqualTo(1));
        Assert.That(masters.Leaders, Has.Count.GreaterThan(10));
    });

    /// <summary>Three masters, of which "a" leads the store and holds the lease.</summary>
    private static void WithLeader(Func<ElectedMasters, Task> test) => VirtualThread.Run(async time =>
    {
        await using var masters = new ElectedMasters(time);
        masters.Elect("a");
        masters.Start("a");
        await masters.PassAsync(1);
        masters.Start("b");
        masters.Start("c");
        await masters.PassAsync(10.2);

        await test(masters);

        Assert.That(masters.WorkingMax, Is.EqualTo(1));
    });
}
