using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Tests.Pipeline;

/// <summary>Goal: every request has an id for logs, the client's own if it sends one.</summary>
public sealed class AuditIdTests
{
    [Test]
    public void Of_RequestThatHasOne_IsThat()
    {
        Assert.That(AuditId.Of(Request("b7e1-harbour-42")), Is.EqualTo("b7e1-harbour-42"));
    }

    [TestCase(null)]
    [TestCase("")]
    [TestCase("two words")]
    [TestCase("häfen")]
    [TestCase("12345678901234567890123456789012345678901234567890123456789012345")]
    public void Of_AnyOther_IsAFreshUuid(string? sent)
    {
        string[] ids = [.. Enumerable.Range(0, 100).Select(_ => AuditId.Of(Request(sent)))];
        Assert.That(ids, Is.Unique);
        Assert.That(ids, Has.All.Matches("^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$"));
    }

    private static HttpRequest Request(string? id)
    {
        HttpRequest request = new DefaultHttpContext().Request;
        request.Headers["Audit-Id"] = id;
        return request;
    }
}
