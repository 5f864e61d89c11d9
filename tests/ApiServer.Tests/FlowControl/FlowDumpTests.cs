using System.Diagnostics.Metrics;
using System.Text;
using Keelson.ApiServer.FlowControl;
using Keelson.ApiServer.Requests;
using Keelson.Validation.Cluster;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.ApiServer.Tests.FlowControl;

/// <summary>Goal: the dumps show what waits and executes right now, whatever clients call themselves.</summary>
internal sealed class FlowDumpTests
{
    private const string Level = "global-default,";

    private Meter _meter = null!;
    private FakeTimeProvider _time = null!;
    private FlowController _control = null!;

    [SetUp]
    public void Create()
    {
        (_meter, _time) = (new Meter(nameof(FlowDumpTests)), TestObjects.Clock());
        // Without seats, a level runs one request at a time.
        _control = new FlowController(seats: 0, 1, _meter, _time);
        _control.Configure(DefaultFlows.Schemas, DefaultFlows.Levels);
    }

    [TearDown]
    public void DisposeMeter() => _meter.Dispose();

    [Test]
    public async Task Requests_AreListedByFlow_UntilTheyLeave()
    {
        using var gone = new CancellationTokenSource();
        using FlowTicket first = await EnterAsync("ann");
        Task<FlowTicket>[] waiting = [EnterAsync("bob"), EnterAsync("ann", gone.Token), EnterAsync("bob", gone.Token)];
        Assert.That(await DumpAsync("priority_levels"), Is.EqualTo(["2,false,false,3,1,1,0,0,0"]));
        Assert.That(
            await DumpAsync("queues"),
            Is.EqualTo(["0,1,1,1,0.00000000ss,1,1,0.00000000ss", "1,2,0,0,0.00000000ss,2,2,0.00000000ss"]));
        Assert.That(await DumpAsync("requests"), Is.EqualTo([
            "global-default,0,0,ann,2026-01-01T00:00:00Z,1,0,0s,0001-01-01T00:00:00Z",
            "global-default,0,-1,ann,2026-01-01T00:00:00Z,1,0,0s,2026-01-01T00:00:00Z",
            "global-default,1,0,bob,2026-01-01T00:00:00Z,1,0,0s,0001-01-01T00:00:00Z",
            "global-default,1,1,bob,2026-01-01T00:00:00Z,1,0,0s,0001-01-01T00:00:00Z",
        ]));

        await gone.CancelAsync();
        Array.ForEach(await Task.WhenAll(waiting[1..]), static ticket => ticket.Dispose());
        _time.Advance(TimeSpan.FromSeconds(1.5));
        first.ReleaseSeat();
        using (await waiting[0])
        {
            Assert.That(
                await DumpAsync("requests"),
                Is.EqualTo(["global-default,0,-1,bob,2026-01-01T00:00:00Z,1,0,0s,2026-01-01T00:00:01.5Z"]));
        }

        Assert.That(await DumpAsync("priority_levels"), Is.EqualTo(["0,true,false,0,0,2,2,0,2"]));
    }

    [Test]
    public async Task Level_ThatIsDeleted_IsQuiescingUntilItIsIdle()
    {
        using (await EnterAsync("ann"))
        {
            _control.Configure([], []);
            _control.Configure([], []);
            Assert.That(await DumpAsync("priority_levels"), Is.EqualTo(["0,false,true,0,1,1,0,0,0"]));
        }

        Assert.That(await DumpAsync("priority_levels"), Is.Empty);
    }

    [Test]
    public async Task Text_OfAClient_StaysInOneShortCell()
    {
        using FlowTicket ticket = await EnterAsync("a,b\n" + new string('c', 100_000));
        Assert.That((await DumpAsync("requests")).Single(), Does.Contain(",a%2Cb%0Ac").And.Length.LessThan(1000));
    }

    private Task<FlowTicket> EnterAsync(string user, CancellationToken aborted = default) => _control.EnterAsync(
        new DefaultHttpContext { RequestAborted = aborted },
        new UserInfo(user, [UserInfo.Authenticated]),
        new RequestInfo { Path = "/version", Verb = "get" },
        TimeSpan.FromMinutes(4)).AsTask();

    /// <summary>The level's rows, without its name and without padding.</summary>
    private async Task<string[]> DumpAsync(string page)
    {
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { Response = { Body = body } };
        await new FlowDumps(_control).Find($"/debug/api_priority_and_fairness/dump_{page}", http.Request)!
            .SendAsync(http, CancellationToken.None);
        await http.Response.CompleteAsync();
        return
        [
            .. from line in Encoding.UTF8.GetString(body.ToArray()).Split('\n')
               where line.StartsWith(Level, StringComparison.Ordinal)
               select line[Level.Length..].Replace(" ", "", StringComparison.Ordinal),
        ];
    }
}
