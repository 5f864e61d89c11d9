using Keelson.Client.Events;
using Keelson.Client.Tests.World;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Client.Tests.Events;

/// <summary>Goal: people see what happened and how often, and the server is spared the repetitions.</summary>
public sealed class EventRecorderTests
{
    private static readonly Pod Web = NewPod();

    [Test]
    public void FirstEvent_IsCreated_WithAllThatDescribeShows() => Run(async (recorder, server, time) =>
    {
        recorder.Warning(Web, "Unhealthy", "probe failed");
        await PassAsync(time);
        var written = (Event)server.Objects.Single();
        Assert.Multiple(() =>
        {
            Assert.That(written.Metadata.Namespace, Is.EqualTo("default"));
            Assert.That(written.Metadata.Name, Does.Match("^web\\.[0-9a-f]{16}$"));
            Assert.That(
                (written.Type, written.Reason, written.Message),
                Is.EqualTo(("Warning", "Unhealthy", "probe failed")));
            Assert.That((written.InvolvedObject.Kind, written.InvolvedObject.Uid), Is.EqualTo(("Pod", "u1")));
            Assert.That((written.Source.Component, written.ReportingComponent), Is.EqualTo(("tester", "tester")));
            Assert.That((written.Count, written.FirstTimestamp), Is.EqualTo((1, written.LastTimestamp)));
        });
    });

    [Test]
    public void Repetition_RaisesTheCount() => Run(async (recorder, server, time) =>
    {
        for (int i = 0; i < 3; i++)
        {
            recorder.Normal(Web, "Pulled", "again");
            await PassAsync(time);
        }

        string name = ((Event)server.Objects.Single()).Metadata.Name;
        Assert.That(server.Writes, Is.EqualTo(new[]
        {
            $"Create default/{name}",
            $$"""Patch default/{{name}} {"count":2,"lastTimestamp":"2026-01-01T00:00:01Z","message":"again"}""",
            $$"""Patch default/{{name}} {"count":3,"lastTimestamp":"2026-01-01T00:00:02Z","message":"again"}""",
        }));
    });

    [Test]
    public void RepetitionOfAnExpiredEvent_CreatesItAgain_WithItsCount() => Run(async (recorder, server, time) =>
    {
        recorder.Normal(Web, "Pulled", "again");
        await PassAsync(time);
        server.Remove(ObjectKey.Of(server.Objects.Single()));
        recorder.Normal(Web, "Pulled", "again");
        await PassAsync(time);
        Assert.That(((Event)server.Objects.Single()).Count, Is.EqualTo(2));
    });

    [Test]
    public void ManySimilarTexts_BecomeOneEvent() => Run(async (recorder, server, time) =>
    {
        for (int i = 0; i < 15; i++)
        {
            recorder.Normal(Web, "Pulled", $"text {i}");
            await PassAsync(time);
        }

        Event[] written = [.. server.Objects.Cast<Event>()];
        Assert.That(written, Has.Length.EqualTo(10));
        Assert.That(written[^1].Message, Is.EqualTo("(combined from similar events): text 9"));
        Assert.That(
            server.Writes[^1], Does.Contain("\"count\":6").And.Contain("(combined from similar events): text 14"));
    });

    [Test]
    public void TroubleThatGoesOn_IsHeardOfEveryFiveMinutes() => Run(async (recorder, server, time) =>
    {
        for (int i = 0; i < 3600; i++)
        {
            recorder.Warning(Web, "BackOff", "restarting");
            await PassAsync(time);
        }

        Assert.That(server.Writes, Has.Count.EqualTo(25 + 12).Within(1));
        Assert.That(server.Writes[^1], Does.Contain("\"count\":3"));
    });

    [Test]
    public void MissingServer_IsTriedAgain_ARefusalIsNot() => Run(async (recorder, server, time) =>
    {
        int requests = 0;
        server.OnRequest = (_, _) => ++requests < 3
            ? throw new HttpRequestException("refused")
            : Task.CompletedTask;
        recorder.Normal(Web, "Pulled", "one");
        await PassAsync(time, 30);
        Assert.That(server.Objects, Has.Count.EqualTo(1));
        server.OnRequest = (_, _) =>
        {
            requests++;
            throw StoredObjects.Refusal(403, "Forbidden");
        };
        recorder.Normal(Web, "Pulled", "two");
        await PassAsync(time, 30);
        Assert.That((server.Objects.Count, requests), Is.EqualTo((1, 4)));
    });

    [TestCase("NamespaceTerminating", 0)]
    [TestCase("NotFound", 0)]
    [TestCase("Other", 1)]
    public void Refusal_IsLogged_UnlessTheNamespaceIsDeleted(string cause, int lines) => VirtualThread.Run(async time =>
    {
        ApiException refusal = cause == "NotFound"
            ? StoredObjects.Refusal(404, cause)
            : StoredObjects.Refusal(403, "Forbidden");
        refusal.Status.Details = new() { Causes = [new() { Reason = cause }] };
        var server = new StoredObjects { OnRequest = (_, _) => throw refusal };
        using var logs = new RecordingLoggers();
        var recorder = new EventRecorder(new ApiClient(server), new EventSource(), time, logs.CreateLogger("events"));
        recorder.Normal(Web, "Killing", "one");
        await recorder.DisposeAsync();
        Assert.That(logs.Lines, Has.Count.EqualTo(lines));
    });

    [Test]
    public void EndOfTheProgram_WritesWhatWaits_ButNotForEver() => VirtualThread.Run(async time =>
    {
        var server = new StoredObjects();
        EventRecorder recorder = NewRecorder(server, time);
        recorder.Normal(Web, "Killing", "one");
        await recorder.DisposeAsync();
        Assert.That(server.Objects, Has.Count.EqualTo(1));
        server.OnRequest = (_, token) => Task.Delay(Timeout.InfiniteTimeSpan, time, token);
        recorder = NewRecorder(server, time);
        recorder.Normal(Web, "Killing", "two");
        TimeSpan start = time.Passed;
        await recorder.DisposeAsync();
        Assert.That((time.Passed - start).TotalSeconds, Is.EqualTo(5));
    });

    private static void Run(Func<EventRecorder, StoredObjects, VirtualTime, Task> test) =>
        VirtualThread.Run(async time =>
        {
            var server = new StoredObjects();
            await using EventRecorder recorder = NewRecorder(server, time);
            await test(recorder, server, time);
        });

    private static EventRecorder NewRecorder(StoredObjects server, VirtualTime time) =>
        new(new ApiClient(server), new EventSource { Component = "tester" }, time, NullLogger.Instance);

    private static Task PassAsync(TimeProvider time, double seconds = 1) =>
        Task.Delay(TimeSpan.FromSeconds(seconds), time, CancellationToken.None);

    private static Pod NewPod()
    {
        var pod = new Pod();
        pod.Metadata.Namespace = "default";
        pod.Metadata.Name = "web";
        pod.Metadata.Uid = "u1";
        return pod;
    }
}
