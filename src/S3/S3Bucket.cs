using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Amazon.S3.Model;

namespace Keelson.S3;

/// <summary>
/// The calls to an S3 service, in the forms that services other than Amazon's take too. Each has a time limit, and
/// fails with an <see cref="IOException"/>.
/// </summary>
/// <param name="isPatient">Whether calls outlast a short outage, since the caller would lose much work.</param>
internal sealed class S3Bucket(S3Location place, bool isPatient)
{
    public const string Listing = "ListObjectsV2";

    /// <summary>One part is in memory. S3 takes 10,000 parts, which is more than a store can hold.</summary>
    private const int PartBytes = 8 << 20;

    /// <summary>An upload may be as slow as a quarter of a megabit per second.</summary>
    private const int BytesPerSecondMin = 32 << 10;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>Some services copy all parts before they respond.</summary>
    private static readonly TimeSpan CompletionTimeout = TimeSpan.FromMinutes(30);

    private readonly S3Service _service = new(place, isPatient ? Patience : TimeSpan.Zero);

    /// <summary>The names of the objects in the folder that begin with a text.</summary>
    public async Task<List<string>> ListAsync(string start, CancellationToken stop) =>
        [.. (await ListEntriesAsync(start, stop)).Objects.Select(static each => each.Name)];

    /// <summary>The same with sizes, and with the folders, whose names end with a slash.</summary>
    public async Task<(List<(string Name, long Bytes)> Objects, List<string> Folders)> ListEntriesAsync(
        string start, CancellationToken stop)
    {
        var request =
            new ListObjectsV2Request { BucketName = place.Bucket, Prefix = place.Folder + start, Delimiter = "/" };
        var call = new S3Call(place.UrlOf(request.Prefix), Listing, "s3:ListBucket");
        HashSet<string> tokens = [];
        (List<(string, long)> objects, List<string> folders) = ([], []);
        do
        {
            ListObjectsV2Response page =
                await _service.CallAsync(call, (client, token) => client.ListObjectsV2Async(request, token), stop);
            objects.AddRange((page.S3Objects ?? []).Select(each => (each.Key[place.Folder.Length..], each.Size ?? 0)));
            folders.AddRange((page.CommonPrefixes ?? []).Select(each => each[place.Folder.Length..]));
            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (request.ContinuationToken is { } next && tokens.Add(next));
        return request.ContinuationToken is null
            ? (objects, folders)
            : throw call.Fail(new IOException("the service repeats a page of the listing"));
    }

    /// <summary>Writes a small object with one request.</summary>
    public Task PutAsync(string key, ArraySegment<byte> bytes, CancellationToken stop)
    {
        return _service.CallAsync(
            Writing(key, "PutObject", bytes.Count), (client, token) => client.PutObjectAsync(Request(), token), stop);

        PutObjectRequest Request() => new()
        {
            BucketName = place.Bucket,
            Key = key,
            InputStream = new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count, writable: false),
            MD5Digest = DigestOf(bytes),
            UseChunkEncoding = false,
        };
    }

    /// <summary>The first read sends the request.</summary>
    public Stream Open(string key) => new ObjectStream(_service, place, key);

    public async Task WriteAsync(string key, IEnumerable<ReadOnlyMemory<byte>> pieces, CancellationToken stop)
    {
        string id = (await _service.CallAsync(
            Writing(key, "CreateMultipartUpload"),
            (client, token) => client.InitiateMultipartUploadAsync(place.Bucket, key, token),
            stop)).UploadId;
        var completion =
            new CompleteMultipartUploadRequest { BucketName = place.Bucket, Key = key, UploadId = id, PartETags = [] };
        try
        {
            foreach (ArraySegment<byte> part in PartsOf(pieces))
            {
                completion.AddPartETags(await _service.CallAsync(
                    Writing(key, "UploadPart", part.Count),
                    (client, token) => client.UploadPartAsync(RequestFor(part), token),
                    stop));
            }

            await _service.CallAsync(
                Writing(key, "CompleteMultipartUpload") with { Timeout = CompletionTimeout },
                (client, token) => client.CompleteMultipartUploadAsync(completion, token),
                stop);
        }
        catch
        {
            // The parts would cost money for good.
            using var brief = new CancellationTokenSource(TimeSpan.FromSeconds(5));
            await Task.WhenAny(_service.CallAsync(
                new S3Call(place.UrlOf(key), "AbortMultipartUpload", "s3:AbortMultipartUpload"),
                (client, token) => client.AbortMultipartUploadAsync(place.Bucket, key, id, token),
                brief.Token));
            throw;
        }

        UploadPartRequest RequestFor(ArraySegment<byte> part) => new()
        {
            BucketName = place.Bucket,
            Key = key,
            UploadId = id,
            PartNumber = completion.PartETags.Count + 1,
            InputStream = new MemoryStream(part.Array!, 0, part.Count, writable: false),
            MD5Digest = DigestOf(part),
            // Not every service takes a body with signed chunks.
            UseChunkEncoding = false,
        };
    }

    public async Task DeleteAsync(string key, CancellationToken stop)
    {
        try
        {
            var call = new S3Call(place.UrlOf(key), "DeleteObject", "s3:DeleteObject");
            await _service.CallAsync(call, (client, token) => client.DeleteObjectAsync(place.Bucket, key, token), stop);
        }
        catch (IOException failure) when (S3Call.RefusalOf(failure) is { ErrorCode: "NoSuchKey" })
        {
            // An attempt whose response was lost may have deleted it.
        }
    }

    /// <summary>
    /// A bucket with Object Lock takes no data without a checksum (S3 API reference, PutObject). Content-MD5 is the
    /// one that all services know.
    /// </summary>
    [SuppressMessage("Security", "CA5351", Justification = "The protocol names it, and it only detects damage.")]
    private static string DigestOf(ReadOnlySpan<byte> part) => Convert.ToBase64String(MD5.HashData(part));

    /// <summary>All but the last have the same size, as some services require. They share one buffer.</summary>
    private static IEnumerable<ArraySegment<byte>> PartsOf(IEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        (byte[] part, int length) = (new byte[PartBytes], 0);
        foreach (ReadOnlyMemory<byte> piece in pieces)
        {
            int fitting = Math.Min(piece.Length, PartBytes - length);
            piece[..fitting].CopyTo(part.AsMemory(length));
            length += fitting;
            if (fitting < piece.Length)
            {
                yield return part;
                piece[fitting..].CopyTo(part);
                length = piece.Length - fitting;
            }
        }

        yield return new ArraySegment<byte>(part, 0, length);
    }

    private S3Call Writing(string key, string operation, int bytes = 0) =>
        new(place.UrlOf(key), operation, "s3:PutObject")
        {
            Timeout = S3Call.ResponseTimeout + TimeSpan.FromSeconds(bytes / BytesPerSecondMin),
        };
}
