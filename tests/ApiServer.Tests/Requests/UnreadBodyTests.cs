using System.IO.Pipelines;
using Keelson.ApiServer.Serializers;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Tests.Requests;

/// <summary>Goal: an early error waits for a small body, so that its stream is not reset, but never for long.</summary>
internal sealed class UnreadBodyTests
{
    [TestCase(2, true, 0)]
    [TestCase(3, false, 0)]
    [TestCase(1 << 20, false, 2)]
    public async Task Error_BeforeTheBodyIsRead_IsSent(int declaredBytes, bool isComplete, int unreadBytes)
    {
        var body = new Pipe();
        await body.Writer.WriteAsync("{}"u8.ToArray());
        if (isComplete)
        {
            await body.Writer.CompleteAsync();
        }

        var http = new DefaultHttpContext
        {
            Request = { Protocol = HttpProtocol.Http2, ContentLength = declaredBytes, Body = body.Reader.AsStream() },
        };

        await DocumentResponse.OfText("no", StatusCodes.Status404NotFound).SendAsync(http, CancellationToken.None);

        Assert.That(http.Response.StatusCode, Is.EqualTo(StatusCodes.Status404NotFound));
        Assert.That(body.Reader.TryRead(out ReadResult left) ? left.Buffer.Length : 0, Is.EqualTo(unreadBytes));
    }
}
