using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;

namespace Keelson.Controllers.Tests.Loop;

/// <summary>Goal: a write that fails takes along the writes that depend on it, and no others.</summary>
public sealed class WriteGroupTests
{
    // A letter is a group, a dash is none. Writes with an exclamation mark are refused.
    [TestCase("a! a b b", "0 2 3")]
    [TestCase("a b! a b", "0 1 2")]
    [TestCase("-! a b", "0")]
    [TestCase("a! b - c", "0 1")]
    [TestCase("a b - c", "0 1 2 3")]
    public async Task Refusal_DropsWhatDependsOnIt(string writes, string sent)
    {
        string[] words = writes.Split(' ');
        // Neighbours differ in type, so that none run at the same time.
        IEnumerable<Write> all = words.Select(static (word, index) => (index % 2 == 0
            ? (Write)new Write.Delete(Samples.Pod($"{index}{word[1..]}"))
            : new Write.Update(Samples.Pod($"{index}{word[1..]}"))) with
        {
            Group = word[0] == '-' ? null : word[..1],
        });
        IReadOnlyList<string> requests = await RefusingServer.RequestsOfAsync(
            new Plan { Writes = [.. all] }, "Delete 0!", "Update 1!");
        Assert.That(string.Join(' ', requests.Select(static text => text.Split(' ')[1][0])), Is.EqualTo(sent));
    }

    [Test]
    public async Task ManyRefusals_StarveNobody_AndAreAnsweredOnce()
    {
        var plan = new Plan
        {
            Writes =
            [
                .. Enumerable.Range(0, 1100).Select(static index => new Write.Delete(Samples.Pod($"p{index}")).Apart()),
                new Write.Delete(Samples.Pod("last")).Apart(),
            ],
            WhenRefused = static refusal => new Plan { Writes = [new Write.Update(Samples.Pod(refusal.Message))] },
        };
        IReadOnlyList<string> requests = await RefusingServer.RequestsOfAsync(plan, "Delete p");
        Assert.That(requests.Skip(1100), Is.EqualTo(["Delete last", "Update Delete p0"]));
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task BrokenConnection_OrOverload_EndsAllGroups(bool isBroken)
    {
        var server = new LateServer(TimeProvider.System)
        {
            LosesFirstResponse = isBroken,
            Refuse = _ => isBroken ? null : new() { Code = 429, Reason = "TooManyRequests" },
        };
        var plan = new Plan
        {
            Writes = [new Write.Create(Samples.Pod("a")).Apart(), new Write.Create(Samples.Pod("b")).Apart()],
        };
        Outcome outcome = await RefusingServer.RunAsync(new ApiClient(server), plan);
        Assert.That((outcome, server.Requests.Count), Is.EqualTo((isBroken ? Outcome.Lost : Outcome.Refused, 1)));
    }
}
