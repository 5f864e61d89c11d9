using Keelson.Chaos.Histories;
using Keelson.Simulation.Checking;
using Keelson.Simulation.Model;
using NUnit.Framework;

namespace Keelson.Chaos.Tests;

/// <summary>Goal: a history's writes are excused only as far as a step gave them up.</summary>
internal sealed class WriteLedgerTests
{
    private static readonly Guid Volume = Guid.NewGuid();

    [TestCase("", "a b", "a b", Verdict.Passed)]
    [TestCase("", "a", "a", Verdict.LostWrite)]
    [TestCase("b", "a", "a", Verdict.Passed)]
    [TestCase("b", "b", "b", Verdict.LostWrite)]
    [TestCase("b", "a b", "a", Verdict.LostWrite)]
    public void Audit_OfTwoMembers(string givenUp, string first, string second, Verdict expected)
    {
        WriteLedger ledger = WithTwoWrites();
        ledger.GiveUp(write => write.Key == givenUp);

        Assert.That(Audit(ledger, first, second), Is.EqualTo(expected));
    }

    [TestCase("a b", Verdict.LostWrite)]
    [TestCase("a", Verdict.Passed)]
    public void Write_ThatOutlivedBeingGivenUp_MustStay(string afterTheStep, Verdict later)
    {
        WriteLedger ledger = WithTwoWrites();
        ledger.GiveUp(static _ => true);
        Audit(ledger, afterTheStep);

        Assert.That(Audit(ledger, "a"), Is.EqualTo(later));
    }

    [TestCase(4, "first", false, Verdict.Passed)]
    [TestCase(3, "first", false, Verdict.TwoGroups)]
    [TestCase(3, "second", false, Verdict.Passed)]
    [TestCase(3, "first", true, Verdict.Passed)]
    [TestCase(2, "first", true, Verdict.TwoGroups)]
    public void Revision_AfterALoss(int revision, string generation, bool wasSetBack, Verdict expected)
    {
        WriteLedger ledger = WithTwoWrites();
        ledger.GiveUp(static write => write.Key == "b", wasSetBack);
        Add(ledger, "c", revision, generation);

        Assert.That(Judge(ledger.RequireOneGroup), Is.EqualTo(expected));
        Audit(ledger, "a c");
        Assert.That(Judge(ledger.RequireOneGroup), Is.EqualTo(expected));
    }

    [TestCase(true, "a", Verdict.UnnamedLoss)]
    [TestCase(true, "b", Verdict.Passed)]
    [TestCase(false, "a", Verdict.Passed)]
    public void Loss_MustBeKept_IfItsVolumeIsBack(bool isBack, string kept, Verdict expected)
    {
        WriteLedger ledger = WithTwoWrites();
        ledger.GiveUp(static _ => true);
        Audit(ledger, "a");

        Verdict verdict = Judge(() => ledger.RequireNamed(isBack ? [Volume] : [], new HashSet<string> { kept }));

        Assert.That(verdict, Is.EqualTo(expected));
    }

    private static WriteLedger WithTwoWrites()
    {
        var ledger = new WriteLedger();
        Add(ledger, "a", 2, "first");
        Add(ledger, "b", 3, "first");
        return ledger;
    }

    private static void Add(WriteLedger ledger, string key, long revision, string generation)
    {
        int began = 2 * ledger.Count;
        var call = new Call(began, Client: 0, new Operation.Put(key, key), began)
        {
            Outcome = CallOutcome.Answered,
            Result = new OperationResult { Revision = revision },
            Returned = began + 1,
        };
        ledger.Add(new LedgerEntry(call, generation, Volume));
    }

    private static Verdict Audit(WriteLedger ledger, params string[] members) => Judge(() => ledger.Audit(
        TimeSpan.MaxValue,
        members.Index().ToDictionary(static each => $"{each.Index}", static each => each.Item.Split(' ').ToHashSet())));

    private static Verdict Judge(Action check)
    {
        try
        {
            check();
            return Verdict.Passed;
        }
        catch (VerdictException failure)
        {
            return failure.Verdict;
        }
    }
}
