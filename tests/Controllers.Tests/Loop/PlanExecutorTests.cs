using Keelson.Client.Events;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Controllers.Tests.Loop;

/// <summary>Goal: each response of the server has its meaning for a plan.</summary>
public sealed class PlanExecutorTests
{
    private static readonly Pod Target = Samples.Pod("a");

    [TestCase("create", null, "Done")]
    [TestCase("create", "AlreadyExists", "Outdated")]
    [TestCase("create", "Forbidden", "Refused")]
    [TestCase("create", "NamespaceTerminating", "Void")]
    [TestCase("update", "Conflict", "Outdated")]
    [TestCase("update", "NotFound", "Void")]
    [TestCase("update", "Invalid", "Refused")]
    [TestCase("patch", "Invalid", "Outdated", Description = "the uid is another: a new object has the name")]
    [TestCase("patch", "NotFound", "Outdated", Description = "an orphan that was to be adopted has gone")]
    [TestCase("delete", "NotFound", "Done")]
    [TestCase("delete", "Conflict", "Outdated")]
    [TestCase("delete all", "NotFound", "Done", Description = "the kind is gone")]
    [TestCase("none", "NotFound", "Done", Description = "the kind is gone")]
    [TestCase("confirm", "NotFound", "Void")]
    [TestCase("absent", "NotFound", "Done")]
    public async Task Answers_HaveTheirMeaning(string write, string? reason, string expected)
    {
        var server = new LateServer(TimeProvider.System) { Refuse = _ => reason is null ? null : StatusOf(reason) };
        (Outcome outcome, int written) = await RunAsync(server, new Plan { Writes = [Read(write)] });
        Assert.That(outcome, Is.EqualTo(Enum.Parse<Outcome>(expected)));
        Assert.That(written, Is.EqualTo(expected == "Done" && write is not ("absent" or "none") ? 1 : 0));
    }

    [Test]
    public async Task Quota_IsHitByOneBatchOnly_AndAnswered()
    {
        var server = new LateServer(TimeProvider.System)
        {
            Refuse = static number => number is >= 4 and < 7 ? StatusOf("Forbidden") : null,
        };
        var plan = new Plan
        {
            Writes = [.. Enumerable.Repeat(Read("create"), 100)],
            WhenRefused = static _ => new Plan { Writes = [Read("update")] },
        };
        (Outcome outcome, int written) = await RunAsync(server, plan);
        Assert.That(outcome, Is.EqualTo(Outcome.Refused));
        // Batches of 1, 2 and 4, and the response to the refusal.
        Assert.That((server.Requests.Count, server.Pods.Count, written), Is.EqualTo((8, 4, 5)));
        Assert.That(server.Requests[^1].Verb, Is.EqualTo(ApiVerb.Update));
    }

    [Test]
    public async Task LongPlan_IsCut_SoThatOthersHaveTheirTurn()
    {
        var server = new LateServer(TimeProvider.System);
        (Outcome outcome, int written) =
            await RunAsync(server, new Plan { Writes = [.. Enumerable.Repeat(Read("create"), 600)] });
        Assert.That((outcome, written), Is.EqualTo((Outcome.Outdated, 500)));
    }

    [Test]
    public async Task ConfirmNone_CountsObjectsThatCannotBeDecoded([Values] bool hasFilter)
    {
        var server = new RefusingServer(static _ => false) { Undecodable = [new(Target.Metadata, "bad field")] };
        var plan = new Plan { Writes = [new Write.ConfirmNone(Target) { Where = hasFilter ? _ => false : null }] };
        Assert.That(await RefusingServer.RunAsync(new ApiClient(server), plan), Is.EqualTo(Outcome.Outdated));
    }

    private static async Task<(Outcome Outcome, int Written)> RunAsync(LateServer server, Plan plan)
    {
        var client = new ApiClient(server);
        await using var recorder = new EventRecorder(
            client, new EventSource { Component = "test" }, TimeProvider.System, NullLogger.Instance);
        List<(Write Write, long Version)> written = [];
        Outcome outcome = await new PlanExecutor(client, recorder).RunAsync(plan, written, CancellationToken.None);
        return (outcome, written.Count);
    }

    private static Write Read(string write) => write switch
    {
        "create" => new Write.Create(Target),
        "update" => new Write.Update(Target),
        "patch" => new Write.Patch(Target, "{}"),
        "delete" => new Write.Delete(Target),
        "delete all" => new Write.DeleteCollection(Target),
        "none" => new Write.ConfirmNone(Target),
        "confirm" => new Write.Confirm(Target),
        _ => new Write.ConfirmAbsence(Target),
    };

    private static Status StatusOf(string reason) => reason == "NamespaceTerminating"
        ? new Status
        {
            Reason = "Forbidden",
            Details = new StatusDetails { Causes = [new StatusCause { Reason = reason }] },
        }
        : new Status { Reason = reason };
}
