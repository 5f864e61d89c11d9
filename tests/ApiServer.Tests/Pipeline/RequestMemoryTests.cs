using System.Net;
using Keelson.Rpc.Reservations;

namespace Keelson.ApiServer.Tests.Pipeline;

/// <summary>Goal: a large write without memory is refused in the way that makes clients try again.</summary>
[NonParallelizable]
public sealed class RequestMemoryTests
{
    [Test]
    public async Task LargeWrite_WhileTheMemoryIsTaken_IsToBeRetried_AndASmallOneIsServed(
        [Values("1.1", "2.0")] string version)
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        var others = new RequestShare(RequestMemory.OfThisProcess, static () => { });
        await TestWait.UntilAsync(() => others.TryReserve(long.MaxValue / 2) && others.TryKeep(), "free memory");
        try
        {
            Assert.That(await CreateAsync(900_000), Is.EqualTo((HttpStatusCode.TooManyRequests, true)));
            Assert.That(await CreateAsync(10_000), Is.EqualTo((HttpStatusCode.Created, false)));
        }
        finally
        {
            others.End();
        }

        Assert.That(await CreateAsync(900_000), Is.EqualTo((HttpStatusCode.Created, false)));
        await TestWait.UntilAsync(() => RequestMemory.OfThisProcess.UsedBytes == 0, "all memory to be released");

        async Task<(HttpStatusCode Code, bool HasRetryAfter)> CreateAsync(int bytes)
        {
            string body = $$$"""{"metadata":{"generateName":"a"},"data":{"a":"{{{new string('a', bytes)}}}"}}""";
            using var request = new HttpRequestMessage(HttpMethod.Post, "/api/v1/namespaces/default/configmaps")
            {
                Version = Version.Parse(version),
                VersionPolicy = HttpVersionPolicy.RequestVersionExact,
                Content = new StringContent(body, null, "application/json"),
            };
            using HttpResponseMessage response = await server.Admin.SendAsync(request);
            return (response.StatusCode, response.Headers.RetryAfter is not null);
        }
    }
}
