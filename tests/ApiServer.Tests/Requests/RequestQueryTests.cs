using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Tests.Requests;

/// <summary>Goal: boolean parameters are understood in the notation of every client language.</summary>
public sealed class RequestQueryTests
{
    [TestCase("", false)]
    [TestCase("?other=1", false)]
    [TestCase("?Watch=1", false)]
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

    [TestCase("")]
    [TestCase("?")]
    [TestCase("?watch")]
    [TestCase("?watch=&watch=1")]
    [TestCase("?&&=1&watches=1&a=watch")]
    [TestCase("?a=1&watch=a+b%3Dc=d")]
    [TestCase("?%77atch=%zz%C3%A4&watch=2")]
    [TestCase("??watch=1")]
    public void Parameter_IsWhatAspNetParses(string query)
    {
        HttpRequest request = new DefaultHttpContext().Request;
        request.QueryString = new QueryString(query);

        Assert.That(request.HasParameter("watch"), Is.EqualTo(request.Query.ContainsKey("watch")));
        Assert.That(request.Parameter("watch"), Is.EqualTo(request.Query["watch"].FirstOrDefault() ?? ""));
    }

    [Test]
    public void Parameters_InAnotherCase_AreOthers()
    {
        HttpRequest request = new DefaultHttpContext().Request;
        request.QueryString = new QueryString("?Command=a&command=b&COMMAND=c&command=d");
        Assert.That(request.Parameters("command"), Is.EqualTo(["b", "d"]));
    }
}
