using System.Buffers.Binary;
using System.Net;
using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Pipeline;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// Passes one user's requests to the API server, on the simulation's only thread. Responses are read once they are
/// complete; watch responses never are, so they are read line by line.
/// </summary>
internal sealed class DirectHandler(ApiApplication application, KnownUser user) : HttpMessageHandler
{
    public const string Protobuf = "application/vnd.kubernetes.protobuf";

    /// <summary>Of the client's connection; 0 for a client in the server's process.</summary>
    public int Port { get; init; }

    /// <summary>Follows a watch: a line is an event. Ends when the server ends it, or with the request.</summary>
    public async Task WatchAsync(string path, string form, WatchLines lines, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"https://simulated{path}");
        request.Headers.TryAddWithoutValidation("Accept", form);
        using Stream body = form == Protobuf ? new FrameStream(lines) : new LineStream(lines);
        HttpContext context = await ProcessAsync(request, body, cancellation);
        if (context.Response.StatusCode != StatusCodes.Status200OK)
        {
            throw new HttpRequestException($"{path}: {context.Response.StatusCode}");
        }
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using var body = new MemoryStream();
        HttpContext context = await ProcessAsync(request, body, cancellationToken);
        var response = new HttpResponseMessage((HttpStatusCode)context.Response.StatusCode)
        {
            Content = new ByteArrayContent(body.ToArray()),
        };
        response.Content.Headers.TryAddWithoutValidation("Content-Type", context.Response.ContentType);
        return response;
    }

    private async Task<HttpContext> ProcessAsync(
        HttpRequestMessage message, Stream body, CancellationToken cancellation)
    {
        var features = new FeatureCollection();
        features.Set<IHttpRequestFeature>(new HttpRequestFeature());
        features.Set<IHttpResponseFeature>(new HttpResponseFeature());
        features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(body));
        features.Set(user);
        HttpContext context = application.CreateContext(features);
        context.RequestAborted = cancellation;
        context.Connection.RemotePort = Port;
        await InProcessHandler.CopyAsync(message, context.Request, cancellation);
        await application.ProcessRequestAsync(context);
        await context.Response.BodyWriter.FlushAsync(CancellationToken.None);
        return context;
    }

    /// <summary>In protobuf, each event follows its length.</summary>
    private sealed class FrameStream(WatchLines frames) : MemoryStream
    {
        private byte[] _rest = [];

        public override void Write(byte[] buffer, int offset, int count)
        {
            ReadOnlySpan<byte> rest = (byte[])[.. _rest, .. buffer.AsSpan(offset, count)];
            while (BinaryPrimitives.TryReadInt32BigEndian(rest, out int length) && rest.Length >= sizeof(int) + length)
            {
                frames.Add(rest.Slice(sizeof(int), length).ToArray());
                rest = rest[(sizeof(int) + length)..];
            }

            _rest = rest.ToArray();
        }
    }

    /// <summary>In a derived memory stream, all write methods end up in the overload that is overridden here.</summary>
    private sealed class LineStream(WatchLines lines) : MemoryStream
    {
        public override void Write(byte[] buffer, int offset, int count)
        {
            int end = offset + count;
            while (Array.IndexOf(buffer, (byte)'\n', offset, end - offset) is >= 0 and var newline)
            {
                base.Write(buffer, offset, newline - offset);
                lines.Add(ToArray());
                SetLength(0);
                offset = newline + 1;
            }

            base.Write(buffer, offset, end - offset);
        }
    }
}
