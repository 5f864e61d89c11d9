using System.Net;
using Amazon.Runtime;
using Amazon.S3.Model;
using Keelson.Store.Host.Threads;

namespace Keelson.S3;

/// <summary>The content of an object. After a connection breaks or goes silent, it goes on where it was.</summary>
internal sealed class ObjectStream(S3Service service, S3Location place, string key) : Stream
{
    /// <summary>So many responses in a row may end without a new byte.</summary>
    private const int BreaksMax = 8;

    private readonly S3Call _call = new(place.UrlOf(key), "GetObject", "s3:GetObject");
    private GetObjectResponse? _response;
    private string? _tag;
    private long _position;

    /// <summary>What the response repeats, if the service ignores ranges.</summary>
    private long _repeatedBytes;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => _position; set => throw new NotSupportedException(); }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        for (int breaks = 1; ; breaks++)
        {
            _response ??= await OpenAsync(cancellationToken);
            try
            {
                return await ReadNewAsync(_response.ResponseStream, buffer, cancellationToken);
            }
            catch (Exception failure) when (S3Call.MayPass(failure) || failure is AmazonClientException)
            {
                cancellationToken.ThrowIfCancellationRequested();
                // The SDK's own exception says that bytes which were already passed on do not fit their checksum.
                if (breaks == BreaksMax || failure is AmazonClientException)
                {
                    throw _call.Fail(failure);
                }
            }

            _response.Dispose();
            _response = null;
            await Task.Delay(S3Service.Backoff.AfterFailures(breaks), cancellationToken);
        }
    }

    public override int Read(byte[] buffer, int offset, int count) =>
        CallerThread.Wait(ReadAsync(buffer.AsMemory(offset, count)));

    public override void Flush() => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _response?.Dispose();
        base.Dispose(disposing);
    }

    private async Task<GetObjectResponse> OpenAsync(CancellationToken stop)
    {
        // A range that began at the object's end would be refused, so it repeats one byte.
        var request = new GetObjectRequest
        {
            BucketName = place.Bucket,
            Key = key,
            ByteRange = _position == 0 ? null : new ByteRange($"bytes={_position - 1}-"),
        };
        GetObjectResponse response =
            await service.CallAsync(_call, (client, token) => client.GetObjectAsync(request, token), stop);
        if (_position > 0 && response.ETag != _tag)
        {
            response.Dispose();
            throw _call.Fail(new IOException("the object was replaced while it was read"));
        }

        _tag = response.ETag;
        _repeatedBytes = response.HttpStatusCode == HttpStatusCode.PartialContent ? Math.Min(1, _position) : _position;
        return response;
    }

    private async ValueTask<int> ReadNewAsync(Stream body, Memory<byte> buffer, CancellationToken stop)
    {
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(stop);
        while (_repeatedBytes > 0 && !buffer.IsEmpty)
        {
            silence.CancelAfter(S3Call.ResponseTimeout);
            Memory<byte> room = buffer[..(int)Math.Min(buffer.Length, _repeatedBytes)];
            _repeatedBytes -= await body.ReadAtLeastAsync(room, 1, throwOnEndOfStream: true, silence.Token);
        }

        silence.CancelAfter(S3Call.ResponseTimeout);
        int length = await body.ReadAsync(buffer, silence.Token);
        _position += length;
        return length;
    }
}
