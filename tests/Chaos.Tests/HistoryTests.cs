using Keelson.Chaos.Histories;
using NUnit.Framework;

namespace Keelson.Chaos.Tests;

/// <summary>Goal: seeds reach all that operators do, and a failure comes back as a few steps that replay.</summary>
internal sealed class HistoryTests
{
    private static IEnumerable<History> Hundred => Enumerable.Range(1, 100).Select(History.Draw);

    [Test]
    public void Draw_AHundredSeeds_HaveEachStepWithEachVariant([Values] StepKind kind)
    {
        Step[] drawn = [.. Hundred.SelectMany(static history => history.Steps).Where(step => step.Kind == kind)];

        Assert.That(
            drawn.SelectMany(static step => step.EachVariant.DefaultIfEmpty()).Distinct(),
            Is.EquivalentTo(Step.ChoicesOf(kind).SelectMany(static group => group).Append(Variants.None)));
    }

    [Test]
    public void Parse_WhatASeedPrints_IsWhatItDrawsAgain() => Assert.That(
        Hundred.Select(static history => History.Parse($"{history}").Steps),
        Is.EqualTo(Hundred.Select(static history => history.Steps)));

    [TestCase("", "found:3 at the beginning")]
    [TestCase("found:3 found:1", "at the beginning only")]
    [TestCase("found:0", "a number up to 5")]
    [TestCase("found:3 wipe:1", "found 'wipe'")]
    [TestCase("found:3 shrink:1:late", "one of [down]")]
    [TestCase("found:3 empty:1:late:first", "only one of [late, first]")]
    public void Parse_AMistake_IsNamed(string text, string expected) =>
        Assert.That(() => History.Parse(text), Throws.TypeOf<FormatException>().With.Message.Contains(expected));

    [Test]
    public async Task Shrink_KeepsWhatTheFaultNeeds_AndFollowsNoOtherFault()
    {
        static Task<HistoryResult> RunAsync(History history) => Task.FromResult(new HistoryResult(
            history, history.Steps.Any(step => step.Has(Variants.Token)) ? Verdict.NotBack : Verdict.Refused, "", ""));
        HistoryResult failure = await RunAsync(
            History.Parse("found:5:late move:2 restore:1:token:twice grow:1:arbiter flags:1:existing empty:2:late"));

        HistoryResult smallest = await HistoryShrinker.ShrinkAsync(failure, RunAsync);

        Assert.That($"{smallest.Taken}", Is.EqualTo("found:3 restore:1:token empty:2"));
    }
}
