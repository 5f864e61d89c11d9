using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Tests.Requests;

/// <summary>Goal: boolean parameters are understood in the notation of every client language.</summary>
public sealed class RequestQueryTests
{
    [TestCase("", false)]
    [TestCase("?other=1", false)]
    [TestCase("?watch=0", false)]
    [TestCase("?watch=false", false)]
    [TestCase("?watch=False", false)]
    [TestCase("?watch=0&watch=1", false)]
    [TestCase("?watch", true)]
    [TestCase("?watch=", true)]
    [TestCase("?watch=1", true)]
    [TestCase("?watch=true", true)]
    [TestCase("?watch=True", true)]
    [TestCase("?watch=yes", true)]
    public void IsTrue_OfEachSpelling_IsAsUpstream(string query, bool expected)
    {
        var http = new DefaultHttpContext();
        http.Request.QueryString = new QueryString(query);
        Assert.That(http.Request.IsTrue("watch"), Is.EqualTo(expected));
    }
}
