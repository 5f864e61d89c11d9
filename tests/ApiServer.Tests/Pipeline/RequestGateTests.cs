using Keelson.ApiServer.Pipeline;
using Keelson.ApiServer.Requests;
using Keelson.Client.Failover;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Tests.Pipeline;

/// <summary>Goal: a replaced master refuses the restored machines, and every master those that are too old.</summary>
internal sealed class RequestGateTests
{
    [TestCase(5L, null, ExpectedResult = null)]
    [TestCase(5L, "5", ExpectedResult = null)]
    [TestCase(5L, "6", ExpectedResult = StatusCodes.Status503ServiceUnavailable)]
    [TestCase(null, "1", ExpectedResult = StatusCodes.Status503ServiceUnavailable)]
    public int? Request_ForALaterGeneration_IsRefused(long? began, string? earliest)
    {
        var gate = new RequestGate(space: null) { GenerationBegan = began };
        gate.Open();
        var context = new DefaultHttpContext();
        context.Request.Headers[GenerationHeader.Earliest] = earliest;
        return gate.Check(context, Request, new UserInfo("system:node:n1", []))?.Code;
    }

    [TestCase("system:node:n1", "keelson/0.5.0 (linux-x64)", true)]
    [TestCase("system:kube-scheduler", "keelson/0.1.0 (linux-arm64)", true)]
    [TestCase("system:node:n1", "keelson/0.6.0 (linux-x64)", false)]
    [TestCase("system:node:n1", "keelson/0.10.0 (linux-x64)", false)]
    [TestCase("system:node:n1", "keelson/status", false)]
    [TestCase("system:serviceaccount:shop:operator", "operator/0.5.0 (linux-x64)", false)]
    [TestCase("ann", "keelson/0.5.0 (linux-x64)", false)]
    public void Machine_OfARetiredRelease_IsRefused(string user, string agent, bool isRefused)
    {
        var gate = new RequestGate(space: null);
        gate.Open();
        var context = new DefaultHttpContext();
        context.Request.Headers.UserAgent = agent;
        Assert.That(
            gate.Check(context, Request, new UserInfo(user, []))?.Message,
            isRefused ? Does.Contain("older than 0.6.0").And.Contain("or stop all machines") : Is.Null);
    }

    private static RequestInfo Request => new() { Path = "/keelson/upgrade", Verb = "get" };
}
