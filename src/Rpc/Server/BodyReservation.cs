using System.IO.Pipelines;
using Keelson.Rpc.Reservations;
using Keelson.Rpc.Server.Http2;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.Rpc.Server;

/// <summary>
/// The memory of a plain HTTP request whose body is read as a whole. Its methods throw
/// <see cref="RequestRefusal.OfRead"/>. The default value admits everything, as for requests from this process.
/// </summary>
/// <param name="copies">How many times its own size a body takes while it is handled.</param>
internal readonly struct BodyReservation(HttpContext context, int copies)
{
    private readonly RequestShare? _share = ShareOf(context.Features);

    /// <summary>The application calls this after each request.</summary>
    public static void End(IFeatureCollection features) => ShareOf(features)?.End();

    /// <summary>Called with the declared length before the first read, and then with what has arrived.</summary>
    public void Reserve(long bodyBytes)
    {
        // Asking for the token makes this reader the one who answers an eviction, also between two reads.
        if (bodyBytes > RequestMemory.FreeBytesMax && _share is not null
            && (_share.Eviction.IsCancellationRequested || !_share.TryReserve(bodyBytes * copies)))
        {
            throw RequestRefusal.OfRead();
        }
    }

    /// <summary>A read that also ends when the upload is evicted.</summary>
    public ValueTask<ReadResult> ReadAsync(PipeReader body, CancellationToken cancellation) =>
        _share is { Bytes: > 0 } or { IsEvicted: true }
            ? ReadAsync(body, _share, cancellation)
            : body.ReadAsync(cancellation);

    /// <summary>Called when the body has arrived.</summary>
    public void Keep()
    {
        if (_share?.TryKeep() == false)
        {
            throw RequestRefusal.OfRead();
        }
    }

    /// <inheritdoc cref="RequestShare.Release()"/>
    public void Release() => _share?.Release();

    private static RequestShare? ShareOf(IFeatureCollection features) =>
        features is Http2Stream stream ? stream.Body.Share : features.Get<RequestShare>();

    /// <summary>
    /// An eviction must not cancel the read by its token. Kestrel could then not skip the rest of the body and would
    /// reset the connection, so a client that is still sending would never see the refusal.
    /// </summary>
    private static async ValueTask<ReadResult> ReadAsync(
        PipeReader body, RequestShare share, CancellationToken cancellation)
    {
        ReadResult read;
        await using (share.Eviction.UnsafeRegister(static body => Interrupt((PipeReader)body!), body))
        {
            read = await body.ReadAsync(cancellation);
        }

        if (share.IsEvicted)
        {
            body.AdvanceTo(read.Buffer.End);
            throw RequestRefusal.OfRead();
        }

        return read;
    }

    private static void Interrupt(PipeReader body)
    {
        try
        {
            body.CancelPendingRead();
        }
        catch (Exception exception)
            when (exception is IOException or InvalidOperationException or OperationCanceledException)
        {
            // The request or its connection has ended meanwhile, and so has the read.
        }
    }
}
