using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Keelson.Client.Connections;

namespace Keelson.Client.Tests.Connections;

/// <summary>Goal: a busy server gets the pause that it asks for, and the request once it has time.</summary>
public sealed class RetryAfterTests
{
    // Codes of the responses, with ! if they say when to come again; the number of requests; the last code.
    [TestCase("429! 503! 200", 3, 200)]
    [TestCase("429 200", 1, 429)]
    [TestCase("409! 200", 1, 409)]
    [TestCase("429! 429! 429! 429! 429! 429! 429! 429! 429! 429! 429! 200", 11, 429)]
    public void Request_IsSentAgain_WhenTheServerAsksForIt(string responses, int requests, int code) =>
        VirtualThread.Run(async time =>
        {
            var server = new Responses(responses.Split(' '));
            using var client = new HttpMessageInvoker(new RetryAfterHandler(time, server));
            using var request = new HttpRequestMessage(HttpMethod.Post, "http://127.0.0.1/")
            {
                Content = new ReadOnlyMemoryContent(Encoding.UTF8.GetBytes("text")),
            };
            using HttpResponseMessage response = await client.SendAsync(request, CancellationToken.None);
            Assert.That((int)response.StatusCode, Is.EqualTo(code));
            Assert.That(server.Bodies, Is.EqualTo(Enumerable.Repeat("text", requests)));
            Assert.That(time.Passed.TotalSeconds, Is.EqualTo(2 * (requests - 1)));
        });

    /// <summary>Stands for a server; nothing is sent.</summary>
    private sealed class Responses(string[] responses) : HttpMessageHandler
    {
        public List<string> Bodies { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            string reply = responses[Bodies.Count];
            Bodies.Add(await request.Content!.ReadAsStringAsync(cancellationToken));
            var response = new HttpResponseMessage((HttpStatusCode)int.Parse(reply.TrimEnd('!')));
            response.Headers.RetryAfter =
                reply.EndsWith('!') ? new RetryConditionHeaderValue(TimeSpan.FromSeconds(2)) : null;
            return response;
        }
    }
}
